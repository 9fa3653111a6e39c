/**
 * The service and its database. A transaction changes a row and adds an event to the outbox, a table from which relays
 * publish events to the consumer. A dual write skips the outbox, and publishes directly after the commit.
 *
 * An event's `number` is its transaction's id, and `cursor` the highest id published so far. A claim is a relay's
 * expiring lock on an event or a key.
 */
import { ms, type Request } from "../../sim/protocol.ts";
import { consumerOf, databaseOf, type Event, type Node, type State } from "./state.ts";

const BATCH_SIZE = 100;
export const RECONCILE_INTERVAL = ms(250);

const redirect = (request: Request, ctx: Node): void => ctx.reply(request, { type: "redirect", to: databaseOf(ctx) });

export function onRead(state: State, request: Request, ctx: Node): void {
  if (ctx.self !== databaseOf(ctx)) return redirect(request, ctx);
  ctx.reply(request, { type: "ok", value: state.rows.get(request.key)?.value ?? null });
}

/** Starts a transaction. As with a sequence in SQL, it gets its id now and not at commit. */
export function onWrite(state: State, request: Request, ctx: Node): void {
  if (ctx.self !== databaseOf(ctx)) return redirect(request, ctx);
  if (state.committed.has(request.operation)) return ctx.reply(request, { type: "ok" });
  // A retry of a transaction in progress gets its response at commit.
  if (Object.values(state.open).some(({ operation }) => operation === request.operation)) return;

  state.lastTransaction += 1;
  const number = state.lastTransaction;
  state.open[number] = request;
  ctx.setTimer("commit", ctx.options.transaction, String(number));
}

export function onCommit(state: State, ctx: Node, key: string): void {
  const number = Number(key);
  const request = state.open[number] as Request;
  delete state.open[number];

  const row = { value: request.value, version: (state.rows.get(request.key)?.version ?? 0) + 1 };
  const event = { ...row, key: request.key, number };
  state.rows = state.rows.set(request.key, row);
  state.committed = state.committed.set(request.operation, true);

  const isDualWrite = ctx.rules.isDualWrite(ctx.options);
  if (!isDualWrite) {
    state.commits += 1;
    state.outbox = state.outbox.set(state.commits, event);
  }
  ctx.emit("transaction.committed", { number });
  if (ctx.options.relay === "number" && number < state.cursor && !isDualWrite) {
    ctx.log(
      "info",
      `transaction ${number} commits when the cursor is at ${state.cursor}, so the relay skips its event`,
    );
  }

  ctx.persist();
  ctx.reply(request, { type: "ok" });
  // A crash at this point loses the event permanently.
  if (isDualWrite) ctx.send(consumerOf(ctx), { type: "Publish", events: [event] });
}

/** When a claim expires, the other relays get the first chance. Otherwise a stuck relay could renew it forever. */
function mayClaim({ claims }: State, lock: string, relay: string, { now, options }: Node): boolean {
  const claim = claims.get(lock);
  return claim === undefined || claim.until + (claim.relay === relay ? 2 * options.poll : 0) <= now;
}

/** A relay's query. It returns the same events again until they are deleted, or claimed by another relay. */
export function claimBatch(state: State, relay: string, ctx: Node): readonly Event[] {
  const pending = ctx.rules.pending(state, ctx.options);
  if (ctx.options.locking === "none") return pending.slice(0, BATCH_SIZE);
  const batch: Event[] = [];
  for (const event of pending) {
    if (batch.length === BATCH_SIZE) break;
    const lock = ctx.rules.lockOf(event, ctx.options);
    if (mayClaim(state, lock, relay, ctx)) {
      state.claims = state.claims.set(lock, { relay, until: ctx.now + ctx.options.lease });
    }
    if (state.claims.get(lock)?.relay === relay) batch.push(event);
  }
  return batch;
}

/** Deletes events that the consumer has acknowledged, and releases their claims. */
export function deletePublished(state: State, numbers: readonly number[], ctx: Node): void {
  for (const [position, event] of state.outbox) {
    if (!numbers.includes(event.number)) continue;
    state.outbox = state.outbox.delete(position);
    state.claims = state.claims.delete(ctx.rules.lockOf(event, ctx.options));
  }
  state.cursor = Math.max(state.cursor, ...numbers);
  ctx.persist();
}

/** The consumer cannot tell that a key's last event is missing, so it compares counts with the database. */
export function onReconcileTimer(state: State, ctx: Node): void {
  ctx.setTimer("reconcile", RECONCILE_INTERVAL);
  ctx.send(consumerOf(ctx), { type: "Reconcile", committed: state.committed.size });
}
