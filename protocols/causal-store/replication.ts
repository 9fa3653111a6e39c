/**
 * Each node streams the writes that it accepts to its replicas in the other sites, in order and without waiting.
 * A batch carries its position in the sender's outbox. The receiver buffers a batch that arrives early, and
 * acknowledges how many writes it has without a gap. A batch without writes is a heartbeat.
 *
 * - `outbox` holds the node's own writes, numbered from 1. A batch's `from` counts the writes before it.
 * - A received write waits in `hidden` until its dependencies are here. `reveal` then makes it visible.
 * - `heard` has the latest timestamp received from each site. With stable time (`usesStableTime`), those timestamps
 *   decide what may be revealed, which is why heartbeats are needed.
 * - `ceiling` is a durable upper bound on the timestamps sent in heartbeats. After a restart, the clock resumes
 *   there.
 */
import { ms, type NodeId } from "../../sim/protocol.ts";
import { usesStableTime } from "./options.ts";
import { idOf, type Context, type Of, type State, type Update } from "./state.ts";
import { siteOf } from "./topology.ts";
import { checkDependencies, reveal, updateStable } from "./visibility.ts";

/** The most writes in one message to a replica that is catching up. */
const MAX_BATCH = 200;
/** How far ahead of the clock the durable ceiling is set, so that few heartbeats wait for a sync. */
const CEILING_STEP = ms(500);

export function onStart(state: State, ctx: Context): void {
  state.clock = Math.max(state.ceiling, state.outbox.get(state.outbox.size)?.time ?? 0);
  if (state.replicas.length === 0) return;

  const { retryAfter, heartbeatInterval, stabilizationInterval } = ctx.options;
  ctx.setTimer("retry", [0, retryAfter]);
  if (!usesStableTime(ctx.options)) return;
  ctx.setTimer("heartbeat", [0, heartbeatInterval]);
  if (state.partitions.length > 1) ctx.setTimer("stabilize", [0, stabilizationInterval]);
}

/** Sends one batch of the writes that follow the first `from`. */
export function sendFrom({ outbox }: State, replica: NodeId, from: number, ctx: Context): void {
  const length = Math.max(0, Math.min(outbox.size - from, MAX_BATCH));
  const updates = Array.from({ length }, (_, offset) => outbox.get(from + offset + 1) as Update);
  const last = updates.at(-1);
  if (last !== undefined) ctx.send(replica, { type: "Replicate", from, updates, time: last.time });
}

/**
 * A heartbeat guarantees that no later write has an earlier timestamp. The ceiling keeps that true after a restart,
 * even if the clock is then behind.
 */
export function onHeartbeat(state: State, ctx: Context): void {
  ctx.setTimer("heartbeat", ctx.options.heartbeatInterval);
  state.clock = Math.max(state.clock, ctx.now);
  if (state.clock > state.ceiling) {
    state.ceiling = state.clock + CEILING_STEP;
    ctx.persist();
  }

  for (const replica of state.replicas) {
    ctx.send(replica, { type: "Replicate", from: state.outbox.size, updates: [], time: state.clock });
  }
}

/** Resends unacknowledged writes, if they were already sent when this timer last fired (`sentBefore`). */
export function onRetry(state: State, ctx: Context): void {
  ctx.setTimer("retry", ctx.options.retryAfter);
  for (const replica of state.replicas) {
    const acked = state.acked[replica] ?? 0;
    if (acked < state.sentBefore) sendFrom(state, replica, acked, ctx);
  }
  state.sentBefore = state.outbox.size;

  if (state.mode === "explicit") checkDependencies(state, state.hidden.values(), ctx);
  if (state.hidden.size > 0) reveal(state, ctx);
}

export function onReplicate(state: State, batch: Of<"Replicate">, replica: NodeId, ctx: Context): void {
  const site = siteOf(replica);
  const receivedCount = (): number => state.received[site] ?? 0;
  const countBefore = receivedCount();

  state.clock = Math.max(state.clock, batch.time);
  const isEarly = batch.from > countBefore && batch.updates.length > 0;
  if (isEarly) state.early = state.early.set(`${site}/${batch.from}`, batch);
  if (!ctx.rules.isInOrder(batch, countBefore)) return;

  const arrived = acceptBatch(state, site, batch);
  // This batch may have closed the gap before batches that arrived early.
  for (let at = countBefore; at <= receivedCount(); at += 1) {
    const next = state.early.get(`${site}/${at}`);
    if (next === undefined) continue;
    state.early = state.early.delete(`${site}/${at}`);
    arrived.push(...acceptBatch(state, site, next));
  }

  if (arrived.length > 0) {
    reveal(state, ctx);
    ctx.persist(); // Before the acknowledgement, and before the site learns that these writes are here.
    checkDependencies(state, arrived, ctx);
  }

  if (batch.updates.length > 0) {
    ctx.send(replica, {
      type: "Received",
      count: receivedCount(),
      wantsMore: arrived.length > 0 && batch.updates.length === MAX_BATCH,
    });
  }
  if (usesStableTime(ctx.options)) updateStable(state, ctx);
}

/** Adds the batch's new writes to `hidden`, and returns them. The batch may repeat writes that were received before. */
function acceptBatch(state: State, site: string, { from, updates, time }: Of<"Replicate">) {
  const count = state.received[site] ?? 0;
  const arrived = updates.slice(Math.max(0, count - from));
  if (arrived.length > 0) {
    state.hidden = state.hidden.setAll(arrived.map((update) => [idOf(update), update] as const));
    state.received[site] = count + arrived.length;
  }
  state.heard[site] = Math.max(state.heard[site] ?? 0, time);
  return arrived;
}

export function onReceived(state: State, { count, wantsMore }: Of<"Received">, replica: NodeId, ctx: Context): void {
  state.acked[replica] = Math.max(state.acked[replica] ?? 0, count);
  if (wantsMore) sendFrom(state, replica, count, ctx);
}
