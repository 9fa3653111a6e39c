/**
 * A partition's leader: appends, the in-sync replicas (ISR) and the high watermark. After Kafka's Partition.scala and
 * Replica.scala. The high watermark is the lowest log end in the ISR, and the records below it are committed. A fetch
 * shows a follower's log end. The leader only proposes changes of the ISR, one at a time, and the controller decides.
 *
 * - `ends` has the end of each local log. `settledEnds` is how much of it the leader counts for the high watermark,
 *   which lags while an append waits for its flush.
 * - `leading` has the partitions that this broker leads, each with its leader epoch and its pending ISR `proposal`.
 * - `deferred` holds the messages that wait for an offset to be committed.
 * - `image` is the broker's copy of the cluster metadata.
 * - `ctx.rules` calls the functions of the same names here, unless a mutant replaces them.
 */
import type { NodeId, Value } from "../../../sim/protocol.ts";
import type { Batch, Contents, Proposal } from "../batch.ts";
import type { Message, Of } from "../messages.ts";
import type { Node, Progress, State } from "../state.ts";
import { minIsr, withItem } from "../topics.ts";
import { appendBatches } from "./log.ts";
import { advanceLastStableOffset, trackBatch } from "./producers.ts";

export function appendAsLeader(state: State, partition: string, contents: Contents, ctx: Node): Batch {
  const { epoch } = state.leading[partition]!;
  const batch = { offset: state.ends[partition]!, epoch, time: ctx.now, ...contents };
  const isFlushing = appendBatches(state, partition, [batch], ctx);
  const end = state.ends[partition]!;
  if (isFlushing) ctx.disk.sync({ partition, epoch, end });
  else state.settledEnds[partition] = end;

  trackBatch(state, partition, batch, ctx);
  advanceHighWatermark(state, partition, ctx);
  return batch;
}

/** A disk sync has completed. `token` is what `appendAsLeader` passed to `sync`, or null for any other sync. */
export function onFlushed(state: State, token: Value, ctx: Node): void {
  if (token === null) return;
  const { partition, epoch, end } = token as { partition: string; epoch: number; end: number };
  if (state.leading[partition]?.epoch !== epoch) return;
  state.settledEnds[partition] = Math.max(end, state.settledEnds[partition]!);
  advanceHighWatermark(state, partition, ctx);
}

/** Sends a message once the log is committed up to an offset, which by default is its end. */
export function whenCommitted(
  state: State,
  partition: string,
  to: string,
  message: Message,
  ctx: Node,
  end?: number,
): void {
  const offset = end ?? state.ends[partition]!;
  if (offset <= state.highWatermarks[partition]!) ctx.send(to, message);
  else state.deferred[partition] = [...(state.deferred[partition] ?? []), { offset, to, message }];
}

/**
 * The ISR together with the members that the leader has proposed. The controller may already have added one, and could
 * then elect it, so it must have every committed record too.
 */
export function maximalIsr(state: State, partition: string): readonly NodeId[] {
  const { isr } = state.partitions[partition]!;
  const { proposal } = state.leading[partition]!;
  return proposal === null ? isr : [...isr, ...Object.keys(proposal.isr)];
}

/**
 * Nothing commits while the ISR is below its minimum size. A replica that leaves such an ISR therefore still has every
 * committed record (KIP-966).
 */
export const mayCommit = (state: State, partition: string, ctx: Node): boolean =>
  state.partitions[partition]!.isr.length >= minIsr(partition, ctx.options);

export function advanceHighWatermark(state: State, partition: string, ctx: Node): void {
  if (!ctx.rules.mayCommit(state, partition, ctx)) return;

  const progress = state.progress[partition]!;
  let highWatermark = state.settledEnds[partition]!;
  for (const replica of ctx.rules.maximalIsr(state, partition)) {
    if (replica !== ctx.self) highWatermark = Math.min(highWatermark, progress[replica]?.end ?? 0);
  }
  if (highWatermark <= state.highWatermarks[partition]!) return;

  state.highWatermarks[partition] = highWatermark;
  advanceLastStableOffset(state, partition);
  const deferred = state.deferred[partition] ?? [];
  if (deferred.length === 0) return;
  for (const { offset, to, message } of deferred) if (offset <= highWatermark) ctx.send(to, message);
  state.deferred[partition] = deferred.filter(({ offset }) => offset > highWatermark);
}

/** Forgets the followers' log ends, because they may have truncated their logs since an earlier leader epoch. */
export function resetProgress(state: State, partition: string): void {
  state.progress[partition] = {};
  state.fetchEpochs[partition] = {};
}

/**
 * When the follower was last caught up. Under steady writes it may never reach the current log end. So if it has
 * reached what was the log end at its previous fetch, it counts as caught up at the time of that fetch.
 */
function caughtUpAt(
  before: Progress | undefined,
  offset: number,
  leaderEnd: number,
  leaderSince: number,
  now: number,
): number {
  if (offset >= leaderEnd) return now;
  if (before === undefined) return leaderSince;
  return offset >= before.leaderEnd ? Math.max(before.caughtUpAt, before.fetchedAt) : before.caughtUpAt;
}

/** Records a follower's log end from its fetch, which may add it to the ISR and advance the high watermark. */
export function recordFetch(
  state: State,
  partition: string,
  follower: NodeId,
  fetch: Of<"ReplicaFetch">,
  ctx: Node,
): void {
  const { offset, leaderEpoch } = fetch.partitions[partition]!;
  const { brokerEpoch, id: fetchId } = fetch;
  const before = state.progress[partition]![follower];
  if (before !== undefined) {
    const order = brokerEpoch - before.brokerEpoch || fetchId - before.fetchId;
    if (order <= 0) return; // This fetch is a duplicate, or was overtaken.
  }

  const leaderEnd = state.ends[partition]!;
  const { now } = ctx;
  const caughtUp = caughtUpAt(before, offset, leaderEnd, state.leading[partition]!.since, now);
  const progress = { end: offset, brokerEpoch, fetchId, caughtUpAt: caughtUp, fetchedAt: now, leaderEnd };
  state.progress[partition] = withItem(state.progress[partition], follower, progress);
  if (state.fetchEpochs[partition]![follower] !== leaderEpoch) {
    state.fetchEpochs[partition] = withItem(state.fetchEpochs[partition], follower, leaderEpoch);
  }

  maybeExpandIsr(state, partition, follower, progress, ctx);
  if (offset > state.highWatermarks[partition]!) advanceHighWatermark(state, partition, ctx);
}

/**
 * Whether a follower with this log end may join the ISR. A new leader's high watermark may be stale, so the follower
 * also needs all that the leader had when its epoch began (`startOffset`), any of which may be committed.
 */
export const hasCaughtUp = (state: State, partition: string, end: number): boolean =>
  end >= state.highWatermarks[partition]! && end >= state.leading[partition]!.startOffset;

function maybeExpandIsr(state: State, partition: string, follower: NodeId, progress: Progress, ctx: Node): void {
  const { isr } = state.partitions[partition]!;
  if (isr.includes(follower) || state.leading[partition]!.proposal !== null) return;
  // The follower must be registered, not fenced, and not have restarted since this fetch.
  const registration = state.image.brokers[follower];
  if (registration?.fenced !== false || registration.epoch !== progress.brokerEpoch) return;
  if (ctx.rules.hasCaughtUp(state, partition, progress.end)) proposeIsr(state, partition, [...isr, follower], ctx);
}

function proposeIsr(state: State, partition: string, members: readonly NodeId[], ctx: Node): void {
  const { partitionEpoch, replicas } = state.image.partitions[partition]!;
  const inOrder = replicas.filter((broker) => members.includes(broker));
  const isr = Object.fromEntries(inOrder.map((broker) => [broker, state.image.brokers[broker]?.epoch ?? -1]));
  const proposal = { partition, partitionEpoch, isr };
  state.leading[partition] = { ...state.leading[partition]!, proposal };
  sendProposals([proposal], ctx);
}

export function sendProposals(proposals: readonly Proposal[], ctx: Node): void {
  if (proposals.length === 0) return;
  for (const controller of ctx.nodesOf("controller")) ctx.send(controller, { type: "AlterPartition", proposals });
}

/** Runs twice per `replicaLagTimeMax`, so a stuck follower is removed after 1 to 1.5 times that long. */
export function onShrinkIsrTimer(state: State, ctx: Node): void {
  const { replicaLagTimeMax } = ctx.options;
  ctx.setTimer("shrinkIsr", Math.ceil(replicaLagTimeMax / 2));
  for (const [partition, { proposal, since }] of Object.entries(state.leading)) {
    if (proposal !== null) continue;
    const progress = state.progress[partition]!;
    const { isr } = state.partitions[partition]!;
    const lagOf = (replica: NodeId): number => ctx.now - (progress[replica]?.caughtUpAt ?? since);
    const isBehind = (replica: NodeId): boolean => progress[replica]?.end !== state.ends[partition];
    const lagging = isr.filter(
      (replica) => replica !== ctx.self && isBehind(replica) && lagOf(replica) > replicaLagTimeMax,
    );
    if (lagging.length === 0) continue;

    for (const follower of lagging) ctx.emit("follower.lagged", { partition, follower, time: lagOf(follower) });
    const remaining = isr.filter((replica) => !lagging.includes(replica));
    proposeIsr(state, partition, remaining, ctx);
  }
}
