/** Taking a snapshot, and restoring from one (§7, dissertation §5.1). */
import type { Log, Request } from "../../../sim/protocol.ts";
import type { RaftCtx } from "../context.ts";
import { configurationAt } from "../membership/configuration.ts";
import { captureSessions, restoreSessions } from "../session.ts";
import { entryAt } from "../state.ts";
import type { Entry, Snapshot, State } from "../state.ts";

export function snapshotIfDue(state: State, ctx: RaftCtx): void {
  const { snapshotEvery } = ctx.options;
  if (snapshotEvery > 0 && state.lastApplied - (state.snapshot?.index ?? 0) >= snapshotEvery) takeSnapshot(state, ctx);
}

/** The next `persist()` saves the snapshot and the shorter log atomically. */
function takeSnapshot(state: State, ctx: RaftCtx): void {
  const snapshot = Object.freeze(ctx.rules.snapshotOf(state, ctx));
  state.snapshot = snapshot;
  state.log = ctx.rules.compact(state.log, snapshot.index - ctx.options.snapshotTrailing, state);
  ctx.emit("snapshot.taken", { index: snapshot.index });
}

/** A snapshot holds everything that the discarded entries determine: the state machine, sessions and configuration. */
export function snapshotOf(state: State, ctx: RaftCtx): Snapshot {
  const index = state.lastApplied;
  const data = Object.assign({}, ctx.rules.captureMachine(state), { sessions: captureSessions(state) });
  return { index, entry: entryAt(state.log, index)!, ...configurationAt(state, index), data };
}

/** The entry at `index` stays, because elections and the next AppendEntries need its term. */
export const compact = (log: Log<Entry>, index: number): Log<Entry> => log.compact(index - 1);

export function restoreSnapshot(state: State, { index, data }: Snapshot, ctx: RaftCtx): void {
  const { sessions, ...machine } = data;
  ctx.rules.restoreMachine(state, machine);
  restoreSessions(state, sessions);
  state.commitIndex = state.lastApplied = index;
}

/** Each node takes its own snapshots, so the command names one. */
export function onSnapshotCommand(state: State, request: Request, ctx: RaftCtx): void {
  if (request.value !== ctx.self) return ctx.reply(request, { type: "redirect", to: request.value as string });
  if (state.lastApplied > (state.snapshot?.index ?? 0)) takeSnapshot(state, ctx);
  ctx.persist();
  ctx.reply(request, { type: "ok" });
}
