/**
 * Ignores the network's duplicates of a write, for stores that have no log to keep sessions in. A duplicate would get
 * a new timestamp, and bring back a value that its session has overwritten. It could also take effect after the
 * original was rejected or redirected.
 *
 * For each client, a node records the attempts that it has received, from `firstOpen` on. The client has finished with
 * all earlier operations, so those count as received. A retry is a new attempt, and is left to the store.
 */
import {
  givesGuarantees,
  type ClientId,
  type Ctx,
  type Request,
  type SessionGuarantees,
  type SortedMap,
} from "../../sim/protocol.ts";

interface ClientAttempts {
  readonly firstOpen: number;
  readonly attempts: readonly Pick<Request, "sequence" | "attempt">[];
}

export interface ReceivedWrites {
  /** With session guarantees: the attempts of writes that this node has received. */
  received: SortedMap<ClientId, ClientAttempts>;
}

type StoreCtx = Pick<Ctx<never, never, Partial<SessionGuarantees>>, "options" | "persist">;

/** Records an attempt. Returns false if it was received before. */
function recordAttempt(state: ReceivedWrites, request: Request): boolean {
  const { client, sequence, attempt } = request;
  const known = state.received.get(client);
  const firstOpen = Math.max(known?.firstOpen ?? 1, request.firstOpen);
  if (sequence < firstOpen) return false;

  const open = known?.attempts.filter((earlier) => earlier.sequence >= firstOpen) ?? [];
  if (open.some((earlier) => earlier.sequence === sequence && earlier.attempt === attempt)) return false;

  state.received = state.received.set(client, { firstOpen, attempts: [...open, { sequence, attempt }] });
  return true;
}

/**
 * With session guarantees, the handler gets each attempt once. `received` must be durable: the record is on disk before
 * any other node sees the write, because a duplicate can arrive after a restart.
 */
export function ignoringDuplicates<State extends ReceivedWrites, Context extends StoreCtx>(
  handler: (state: State, request: Request, ctx: Context) => void,
): typeof handler {
  return (state, request, ctx) => {
    if (givesGuarantees(ctx.options)) {
      if (!recordAttempt(state, request)) return;
      ctx.persist();
    }
    handler(state, request, ctx);
  };
}
