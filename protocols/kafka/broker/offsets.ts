/**
 * The group coordinator's committed offsets, and the lag that follows from them. A commit is a record in the offsets
 * topic, and `state.offsets` is derived from that log. A commit in a transaction waits in `pendingOffsets`. The
 * coordinator is the broker that leads that topic's partition, `OFFSETS`.
 *
 * A marker is the batch that commits or aborts a transaction. An offset of -1 means that the group has committed none,
 * and an error code of "" means success.
 */
import { positionOf, type Batch } from "../batch.ts";
import type { ErrorCode, Of } from "../messages.ts";
import type { Node, State } from "../state.ts";
import { inputPartitions, NO_LEADER, OFFSETS, partitionCount, type MutableTable, type Table } from "../topics.ts";
import { knowsEnd, readableEnd } from "./fetch.ts";
import { appendAsLeader, whenCommitted } from "./leader.ts";

/** Applies a batch of the offsets topic. Offsets in a transaction take effect at its commit marker. */
export function applyOffsets(state: State, { entry, producer, marker, time }: Batch): void {
  const commit = ({ group, offsets }: { readonly group: string; readonly offsets: Table<number> }): void => {
    state.offsets[group] = { ...state.offsets[group], ...offsets };
    state.committedAt[group] = time;
  };

  if (marker !== undefined) {
    const pending = state.pendingOffsets[marker.id];
    if (pending !== undefined && marker.outcome === "commit") commit(pending);
    delete state.pendingOffsets[marker.id];
  } else if (entry?.type === "offsets") {
    if (producer === undefined) commit(entry);
    else state.pendingOffsets[producer.id] = entry;
  } else if (entry?.type === "group") {
    state.changedAt[entry.group] = time;
  } else if (entry?.type === "expiry") {
    state.offsets[entry.group] = {};
  }
}

export function loadInitialOffsets(state: State, { options }: Node): void {
  if (!options.initialOffsets) return;
  const offsets = Object.fromEntries(inputPartitions(options.partitions).map((partition) => [partition, 0]));
  for (let number = 1; number <= options.groups; number += 1) state.offsets[`group-${number}`] = offsets;
}

/**
 * Since when a group's offsets have been unused, or undefined if it has members or is rebalancing. Only an empty
 * group's offsets expire, because a member on a quiet partition may not commit for weeks (KIP-211).
 */
export function offsetsUnusedSince(state: State, group: string): number | undefined {
  const { members, rebalance } = state.groups[group]!;
  return rebalance === null && Object.keys(members).length === 0 ? state.changedAt[group] : undefined;
}

export function onExpireOffsetsTimer(state: State, ctx: Node): void {
  if (state.leading[OFFSETS] === undefined) return;
  ctx.setTimer("expireOffsets", ctx.options.offsetsRetentionCheckInterval);
  for (const [group, { members }] of Object.entries(state.groups)) {
    const since = ctx.rules.offsetsUnusedSince(state, group);
    if (since === undefined || ctx.now - since < ctx.options.offsetsRetention) continue;
    const isPending = Object.values(state.pendingOffsets).some((pending) => pending.group === group);
    if (isPending || Object.keys(state.offsets[group] ?? {}).length === 0) continue;

    applyOffsets(state, appendAsLeader(state, OFFSETS, { records: [], entry: { type: "expiry", group } }, ctx));
    ctx.emit("offsets.expired", { group, members: Object.keys(members).length });
  }
}

export function onOffsetCommit(state: State, request: Of<"OffsetCommit">, client: string, ctx: Node): void {
  const { id, group, generation, member, offsets, producer } = request;
  if (request.leaves === true) ctx.send(ctx.self, { type: "LeaveGroup", group, member, generation });

  let error: ErrorCode = ctx.rules.checkCommitter(state, request);
  if (error === "" && producer && ctx.rules.isFencedProducer(state.producers[OFFSETS]![producer.id], producer)) {
    error = "INVALID_PRODUCER_EPOCH";
  }
  if (error !== "") {
    if (error !== "NOT_LEADER_OR_FOLLOWER") ctx.emit("commit.rejected", { group, consumer: client, error });
    return ctx.send(client, { type: "OffsetCommitResponse", id, error });
  }

  const entry = { type: "offsets", group, generation, member, offsets } as const;
  applyOffsets(state, appendAsLeader(state, OFFSETS, { records: [], entry, ...(producer && { producer }) }, ctx));
  // The response waits until this record is committed.
  whenCommitted(state, OFFSETS, client, { type: "OffsetCommitResponse", id, error }, ctx);
}

/** An offset that a pending transaction may still change is not returned (KIP-447). */
export function onOffsetFetch(state: State, request: Of<"OffsetFetch">, client: string, ctx: Node): void {
  const { id, group, partitions } = request;
  const response = { type: "OffsetFetchResponse", id, error: "", offsets: {} } as const;
  if (state.leading[OFFSETS] === undefined) return ctx.send(client, { ...response, error: "NOT_LEADER_OR_FOLLOWER" });

  const isUnstable = Object.values(state.pendingOffsets).some(
    (pending) => pending.group === group && partitions.some((partition) => partition in pending.offsets),
  );
  if (isUnstable) return ctx.send(client, { ...response, error: "UNSTABLE_OFFSET_COMMIT" });

  const offsets = Object.fromEntries(
    partitions.map((partition) => [partition, state.offsets[group]?.[partition] ?? -1]),
  );
  whenCommitted(state, OFFSETS, client, { ...response, offsets }, ctx);
}

/** Does the job of a lag exporter: sends each partition's leader the committed offsets, to compare with its log. */
export function onLagTimer(state: State, ctx: Node): void {
  if (state.leading[OFFSETS] === undefined) return;
  ctx.setTimer("lag", ctx.options.lagInterval);
  for (const group in state.groups) {
    const byLeader: MutableTable<MutableTable<number>> = {};
    for (const partition of inputPartitions(partitionCount(state.image.partitions, ctx.options))) {
      const leader = state.image.partitions[partition]?.leader ?? NO_LEADER;
      if (leader === NO_LEADER) continue;
      byLeader[leader] ??= {};
      byLeader[leader][partition] = state.offsets[group]?.[partition] ?? 0;
    }

    const committedAt = state.committedAt[group] ?? 0;
    for (const [leader, offsets] of Object.entries(byLeader)) {
      ctx.send(leader, { type: "MeasureLag", group, offsets, committedAt });
    }
  }
}

/**
 * Lag starts at the committed offset even if retention has deleted it, as in `kafka-consumer-groups --describe`. This
 * and `lagEnd` are rules, which have unused parameters so that a mutant can replace them.
 */
export const lagStart = (_state: State, _partition: string, committed: number): number => committed;

/** Lag runs to the end that the group could read now, even if it has stopped committing. */
export const lagEnd = (state: State, partition: string, ctx: Node, _request: Of<"MeasureLag">): number =>
  readableEnd(state, partition, ctx);

export function onMeasureLag(state: State, request: Of<"MeasureLag">, _: string, ctx: Node): void {
  const { isolationLevel } = ctx.options;
  for (const [partition, committed] of Object.entries(request.offsets)) {
    // A new leader does not know its true high watermark at first.
    if (!knowsEnd(state, partition)) continue;
    const offset = ctx.rules.lagStart(state, partition, committed);
    const records = Math.max(0, ctx.rules.lagEnd(state, partition, ctx, request) - offset);
    const log = state.logs[partition]!;
    // `time` is the age of the oldest unread record. `blocked` counts the records that an open transaction holds back.
    const time = records === 0 ? 0 : Math.max(0, ctx.now - log.at(positionOf(log, offset))!.time);
    const blocked = state.highWatermarks[partition]! - state.lastStableOffsets[partition]!;
    ctx.emit("lag.measured", {
      group: request.group,
      partition,
      offset: committed,
      records,
      time,
      blocked,
      isolationLevel,
    });
  }
}
