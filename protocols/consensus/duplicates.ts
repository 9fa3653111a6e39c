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
  SortedMap,
  type ClientId,
  type Ctx,
  type Request,
  type SessionGuarantees,
} from "../../sim/protocol.ts";

interface ClientAttempts {
  readonly firstOpen: number;
  readonly attempts: readonly Pick<Request, "sequence" | "attempt">[];
}

export interface ReceivedWrites {
  /** The attempts of writes that this node has received. Without session guarantees it is undefined, and costs no disk. */
  received: SortedMap<ClientId, ClientAttempts> | undefined;
}

type StoreCtx = Pick<Ctx<never, never, Partial<SessionGuarantees>>, "options" | "persist">;

/** Records an attempt. Returns false if it was received before. */
function recordAttempt(state: ReceivedWrites, request: Request): boolean {
  const { client, sequence, attempt } = request;
  state.received ??= SortedMap.of();
  const known = state.received.get(client);
  const firstOpen = Math.max(known?.firstOpen ?? 1, request.firstOpen);
  if (sequence < firstOpen) return false;

  const open = known?.attempts.filter((earlier) => earlier.sequence >= firstOpen) ?? [];
  if (open.some((earlier) => earlier.sequence === sequence && earlier.attempt === attempt)) return false;

  state.received = state.received.set(client, { firstOpen, attempts: [...open, { sequence, attempt }] });
  return true;
}

/**
 * With session guarantees, the handler gets each attempt once. A duplicate can arrive after a restart, so `received`
 * must be durable, and the handler must persist it before it sends anything: with the write, or by {@link saveAttempt}.
 */
export function ignoringDuplicates<State extends ReceivedWrites, Context extends StoreCtx>(
  handler: (state: State, request: Request, ctx: Context) => void,
): typeof handler {
  return (state, request, ctx) => {
    const isDuplicate = givesGuarantees(ctx.options) && !recordAttempt(state, request);
    if (!isDuplicate) handler(state, request, ctx);
  };
}

/** Persists the record of an attempt that the node does not apply at once. */
export function saveAttempt(ctx: StoreCtx): void {
  if (givesGuarantees(ctx.options)) ctx.persist();
}
