/**
 * A replica's link to its master: when it counts as down, and how it is resynchronized.
 *
 * A replication id names one history of writes. A replica that gets a heartbeat with another id sends Psync, with its
 * offset if it knows that (`hasOffset`). The master answers with its whole log in FullResync: at once if the offset
 * matches, and otherwise after a delay. `streamedAt` is when the replica last received its master's stream.
 */
import { equal, seconds, SortedMap, type NodeId, type Refused } from "../../../sim/protocol.ts";
import { onAppend } from "../backup.ts";
import { rollBack } from "../log.ts";
import { PROBE } from "../presets/server.ts";
import { isPrimary, type Entry, type Of } from "../state.ts";
import { REPLICATION_TIMEOUT, syncDelayOf } from "./settings.ts";
import type { Context, State } from "./state.ts";

type Stream = Of<"Append"> & { readonly replicationId: string };
/** `offset` is missing if the replica does not know it. */
type Psync = { readonly offset?: { readonly length: number; readonly last: Entry | null } };

export function onStream(state: State, message: Stream, master: NodeId, ctx: Context): void {
  const isCurrent = message.epoch === state.config.epoch;
  if (message.replicationId === state.replicationId) {
    if (isCurrent) Object.assign(state, { streamedAt: ctx.now, isLinkClosed: false, isResyncing: false });
    return onAppend(state, message, master, ctx);
  }
  if (!isCurrent || message.entries.length > 0) return;
  const { length } = state.log;
  const offset = { length, last: length === 0 ? null : state.log.at(length - 1) };
  state.isResyncing = true;
  ctx.send(master, { type: "Psync", ...(state.hasOffset && { offset }) });
}

/** A replica whose offset the master knows continues at once. For the others, it waits `repl-diskless-sync-delay`. */
export function onPsync(state: State, { offset }: Psync, replica: NodeId, ctx: Context): void {
  if (!isPrimary(state) || state.awaitingSync.includes(replica)) return;
  const isKnown = offset !== undefined && (offset.last === null || equal(offset.last, state.log.at(offset.length - 1)));
  if (isKnown && state.hasOffset) return sendData(state, replica, ctx);
  if (state.awaitingSync.length === 0) ctx.setTimer("sync", seconds(syncDelayOf(ctx.options)));
  state.awaitingSync = [...state.awaitingSync, replica];
}

export function onSyncDue(state: State, ctx: Context): void {
  if (isPrimary(state)) for (const replica of state.awaitingSync) sendData(state, replica, ctx);
  Object.assign(state, { awaitingSync: [], hasOffset: true });
}

function sendData({ config, replicationId, log }: State, replica: NodeId, ctx: Context): void {
  ctx.send(replica, { type: "FullResync", epoch: config.epoch, replicationId, entries: log.slice() });
}

export function onFullResync(
  state: State,
  { epoch, replicationId, entries }: Stream,
  master: NodeId,
  ctx: Context,
): void {
  if (epoch !== state.config.epoch || replicationId === state.replicationId) return;
  const diverged = state.log.slice().findIndex((entry, at) => !equal(entry, entries[at]));
  if (diverged >= 0) rollBack(state, diverged, ctx);
  Object.assign(state, {
    replicationId,
    hasOffset: true,
    isResyncing: false,
    matched: 0,
    primaryLength: 0,
    buffered: SortedMap.of(),
  });
  onAppend(state, { type: "Append", epoch, from: 0, previousEpoch: 0, entries }, master, ctx);
}

/** Runs once a second, and probes a silent master. If the probe is refused, the master's process has ended. */
export function checkLink({ streamedAt, isLinkClosed, config }: State, ctx: Context): void {
  if (streamedAt !== null && !isLinkClosed && ctx.now - streamedAt > 2 * PROBE) {
    ctx.send(config.primary!, { type: "KeepAlive" });
  }
}

export function onRefused(state: State, { message }: Refused, node: NodeId): void {
  if (message.type === "Append") delete state.ackedAt[node];
  else if (node === state.config.primary) state.isLinkClosed = true;
}

/** A replica that has not been connected since it started reports no time, as in Redis. */
export function onPing({ config, log, streamedAt, isLinkClosed }: State, _: unknown, from: NodeId, ctx: Context): void {
  const linkDownFor =
    streamedAt === null ? 0 : ctx.now - streamedAt - (isLinkClosed ? 0 : REPLICATION_TIMEOUT.of(ctx.options));
  ctx.send(from, { type: "Pong", config, offset: log.length, ...(linkDownFor > 0 && { linkDownFor }) });
}
