/**
 * Read replicas. A backup stores an entry, applies it after `applyLag`, and serves reads from what it has applied. As in
 * PostgreSQL and MySQL it does not wait for the entry to commit, so it can return a row that a failover rolls back.
 *
 * - A *position* is an epoch and a log length.
 * - A *token* is a client's session state, which it sends with each request: the latest position that it has seen,
 *   and the time of its last write. With `staleReads: wait-for-position`, a read is `parked` until the backup has
 *   applied that position. With `primary-after-write`, a read soon after a write is redirected to the primary.
 * - `matched` is how many entries the backup has in common with the primary, and `applied` how many reads can see.
 *   `unapplied` maps each log length in between to whether its `applyLag` is over.
 * - A restarted backup `isRecovering`, and redirects reads, until it has applied entries again.
 * - `ctx.rules` has the rules that mutants replace.
 */
import { sample, SortedMap, type Reply, type Request, type Value } from "../../sim/protocol.ts";
import { scan, type ScanRange } from "../../sim/protocol/parts/scan.ts";
import { epochBefore } from "./log.ts";
import { hasReplicas } from "./options.ts";
import type { Context, Position, State, Token } from "./state.ts";

export const tokenOf = ({ token }: Request): Token | null => token as Token | null;

export const positionAt = ({ log }: State, length: number): Position => ({ epoch: epochBefore(log, length), length });

/** Epochs come first, because a deposed primary's log can be longer than its successor's. */
export const isAtLeast = (position: Position, other: Position): boolean =>
  position.epoch > other.epoch || (position.epoch === other.epoch && position.length >= other.length);

/** Updates a client's token from a reply. Replies can be reordered, so it keeps the later position and write time. */
export function mergeToken(token: Value, _: Request, reply: Reply): Value {
  if (reply.type !== "ok" || reply.token === undefined) return token;
  const known = token as Token | null;
  const received = reply.token as Token | null;
  if (known === null || received === null) return received;
  const times = [known.wroteAt, received.wroteAt].filter((time) => time !== undefined);
  return {
    ...(isAtLeast(received, known) ? received : known),
    ...(times.length > 0 && { wroteAt: Math.max(...times) }),
  };
}

/** The reply to a write that is committed. */
export function writeReply(state: State, ctx: Context): Reply {
  if (!hasReplicas(ctx.options) || ctx.options.staleReads === "accept") return { type: "ok" };
  return { type: "ok", token: { ...positionAt(state, state.committed), wroteAt: ctx.now } };
}

/** The reply to a read of the first `length` entries. With a `range`, the key is a prefix. */
export function readReply(
  state: State,
  { key, range }: Request & { readonly range?: ScanRange },
  length: number,
  ctx: Context,
): Reply {
  const read = (rowKey: string) =>
    ctx.rules.readResult(state.rows.get(rowKey), ctx.rules.visibleRows(state, rowKey, length));
  const result = range === undefined ? read(key) : { value: scan(state.rows, key, range, read) };
  if (!waitsForPosition(ctx)) return { type: "ok", ...result };
  const token = ctx.rules.tokenAfterRead(positionAt(state, length));
  return { type: "ok", ...result, ...(token !== undefined && { token }) };
}

export const waitsForPosition = ({ options }: Context): boolean =>
  hasReplicas(options) && options.staleReads === "wait-for-position";

export function hasJustWritten(request: Request, { now, options }: Context): boolean {
  const wroteAt = tokenOf(request)?.wroteAt;
  return options.staleReads === "primary-after-write" && wroteAt !== undefined && now - wroteAt < options.primaryWindow;
}

const toPrimary = ({ config }: State): Reply => ({ type: "redirect", to: config.primary ?? undefined });

export function onReplicaRead(state: State, request: Request, ctx: Context): void {
  if (state.isRecovering || hasJustWritten(request, ctx)) return ctx.reply(request, toPrimary(state));
  if (mayRead(state, request, ctx)) return serve(state, request, 0, ctx);

  const id = `${request.operation}/${request.attempt}`;
  state.parked = state.parked.set(id, { request, since: ctx.now });
  ctx.setTimer("position", ctx.options.positionTimeout, id);
}

function mayRead(state: State, request: Request, ctx: Context): boolean {
  const token = tokenOf(request);
  return !waitsForPosition(ctx) || token === null || ctx.rules.hasReached(state, token);
}

/** Replies to a read. `wait` is how long it was parked, for the metrics. */
function serve(state: State, request: Request, wait: number, ctx: Context): void {
  ctx.emit("replica.read", { wait });
  ctx.reply(request, readReply(state, request, state.applied, ctx));
}

export function onPositionTimeout(state: State, ctx: Context, id: string): void {
  const parked = state.parked.get(id);
  if (parked === undefined) return;
  state.parked = state.parked.delete(id);
  ctx.emit("replica.timed-out");
  ctx.reply(parked.request, toPrimary(state));
}

/** The applied length that a backup reports. While it recovers, that is `inherited`: what it had stored before. */
export function appliedReport({ applied, inherited, isRecovering }: State, { options }: Context): { applied?: number } {
  if (!hasReplicas(options) || options.applyLag === undefined) return {};
  return { applied: isRecovering ? inherited : applied };
}

/** Schedules the newly stored entries to be applied. Call it when `matched` has advanced. */
export function scheduleApply(state: State, ctx: Context): void {
  const { applyLag } = ctx.options;
  if (!hasReplicas(ctx.options) || (state.matched <= state.applied && !state.isRecovering)) return;
  if (applyLag === undefined) return applyUpTo(state, state.matched, ctx);

  state.unapplied = state.unapplied.set(state.matched, false);
  ctx.setTimer("apply", sample(ctx, applyLag), `${state.config.epoch}/${state.matched}`);
}

/**
 * The `apply` timer, whose key is `epoch/length`. Entries are applied in log order, so one with a long lag delays those
 * behind it.
 */
export function onApply(state: State, ctx: Context, key: string): void {
  const [epoch, due = 0] = key.split("/").map(Number);
  if (epoch !== state.config.epoch) return;

  state.unapplied = state.unapplied.set(due, true);
  for (const [length, isDue] of state.unapplied.entries()) {
    if (!isDue) return;
    state.unapplied = state.unapplied.delete(length);
    applyUpTo(state, length, ctx);
  }
}

function applyUpTo(state: State, length: number, ctx: Context): void {
  state.applied = Math.max(state.applied, length);
  state.isRecovering = false;
  for (const [id, { request, since }] of state.parked.entries()) {
    if (!mayRead(state, request, ctx)) continue;
    state.parked = state.parked.delete(id);
    ctx.cancelTimer("position", id);
    serve(state, request, Math.max(0, ctx.now - since), ctx);
  }
}

/** Starts a new epoch: pending applies are dropped. A former primary counts its committed entries as applied. */
export function resetReplica(state: State): void {
  state.applied = Math.max(state.applied, state.committed);
  state.unapplied = SortedMap.of();
}
