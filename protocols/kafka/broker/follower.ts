/** A follower pulls from each leader, for all the partitions that it follows there. */
import type { NodeId } from "../../../sim/protocol.ts";
import { epochEnd, lastOf, type EpochEnd } from "../batch.ts";
import type { Of, ReplicaData, ReplicaPosition } from "../messages.ts";
import { replicaFetchWait } from "../options.ts";
import type { Node, State } from "../state.ts";
import type { MutableTable } from "../topics.ts";
import { appendBatches, truncate } from "./log.ts";

/** A new follower keeps its whole log until the leader says where it diverges (KIP-101). */
export const endAsNewFollower = (state: State, partition: string): number => state.ends[partition]!;

/** The follower's own end of the common epoch may be earlier than the leader's (KIP-279). */
export const commonEnd = (state: State, partition: string, { epoch, end }: EpochEnd): number =>
  Math.min(end, epochEnd(state.logs[partition]!, epoch).end);

const lastEpochOf = (state: State, partition: string): number => lastOf(state.logs[partition]!)?.epoch ?? -1;

/**
 * A delayed response may be from an earlier leader, or for a log that the follower no longer has. The offset alone does
 * not identify the log: after truncating and catching up, it may end at the same offset with committed records.
 */
export function isExpected(state: State, partition: string, data: ReplicaData): boolean {
  if (data.leaderEpoch !== state.partitions[partition]?.leaderEpoch) return false;
  return data.offset === state.ends[partition] && data.lastEpoch === lastEpochOf(state, partition);
}

export function fetchFrom(state: State, ctx: Node, leader: NodeId): void {
  const partitions: MutableTable<ReplicaPosition> = {};
  let isFollowing = false;
  for (const partition in state.partitions) {
    const { leader: current, leaderEpoch } = state.partitions[partition]!;
    if (current !== leader) continue;
    const lastEpoch = lastEpochOf(state, partition);
    partitions[partition] = { leaderEpoch, offset: state.ends[partition]!, lastEpoch };
    isFollowing = true;
  }
  if (!isFollowing) return;
  const id = state.nextFetch++;
  state.fetches[leader] = id;
  ctx.send(leader, { type: "ReplicaFetch", id, brokerEpoch: state.image.brokers[ctx.self]!.epoch, partitions });
  // Repeating an unanswered fetch takes the place of TCP's retransmissions.
  ctx.setTimer("refetch", 2 * replicaFetchWait(ctx.options), leader);
}

export function onReplicaFetchResponse(
  state: State,
  response: Of<"ReplicaFetchResponse">,
  leader: NodeId,
  ctx: Node,
): void {
  let hasMoved = false;
  for (const partition in response.partitions) {
    const data = response.partitions[partition]!;
    if (!ctx.rules.isExpected(state, partition, data)) continue;
    const { diverging, batches, highWatermark } = data;
    hasMoved ||= diverging !== undefined || batches.length > 0;
    if (diverging !== undefined) {
      truncate(state, partition, ctx.rules.commonEnd(state, partition, diverging), ctx);
      continue;
    }
    if (batches.length > 0) appendBatches(state, partition, batches, ctx);
    const known = Math.min(highWatermark, state.ends[partition]!);
    if (known > state.highWatermarks[partition]!) state.highWatermarks[partition] = known;
  }
  if (hasMoved || response.id === state.fetches[leader]) fetchFrom(state, ctx, leader);
}
