/**
 * How a leader serves fetches. Each covers all of the sender's partitions on this broker. A fetch that finds no records
 * is parked until some arrive or its wait ends (a long poll). Each sender has at most one parked fetch.
 *
 * `ReplicaFetch` comes from a follower, which reads to the end of the log. `Fetch` comes from a consumer, which reads
 * only below the high watermark, the end of the committed records. A consumer's offset that is outside the log is reset
 * to its start or its end. `moved` in a response means that this broker could not serve one of the partitions.
 *
 * `ctx.rules` has the rules that a mutant may replace, several of which are defined here. `state.leading` has the
 * partitions that this broker leads, and `state.starts` and `state.ends` have the bounds of each log.
 */
import type { NodeId } from "../../../sim/protocol.ts";
import { endOf, epochEnd, readBatches, type EpochEnd } from "../batch.ts";
import type { FetchedData, Of, ReplicaData, ReplicaPosition } from "../messages.ts";
import { replicaFetchWait } from "../options.ts";
import type { Node, State } from "../state.ts";
import type { MutableTable } from "../topics.ts";
import { overdueIn } from "./hanging.ts";
import { recordFetch } from "./leader.ts";

type Fetch = Of<"Fetch"> | Of<"ReplicaFetch">;

/** A fetch counts only if the leader and the follower agree on the leader epoch (KIP-320). */
export const isInLeaderEpoch = (state: State, partition: string, { leaderEpoch }: ReplicaPosition): boolean =>
  state.leading[partition]?.epoch === leaderEpoch;

/**
 * Detects a follower's log that diverges from the leader's: the leader lacks the epoch of the follower's last record,
 * or that epoch ends earlier on the leader. Returns the leader's closest epoch and its end, or undefined if they agree.
 */
export function findDivergence(state: State, partition: string, position: ReplicaPosition): EpochEnd | undefined {
  const { offset, lastEpoch } = position;
  const found = epochEnd(state.logs[partition]!, lastEpoch);
  return found.epoch < lastEpoch || found.end < offset ? found : undefined;
}

/** Whether the fetch offset shows how much the follower has replicated. It does not if the follower must truncate. */
export const provesProgress = (diverging: EpochEnd | undefined): boolean => diverging === undefined;

export function onReplicaFetch(state: State, fetch: Of<"ReplicaFetch">, follower: NodeId, ctx: Node): void {
  let diverges = false;
  for (const partition in fetch.partitions) {
    const position = fetch.partitions[partition]!;
    if (!ctx.rules.isInLeaderEpoch(state, partition, position)) continue;
    const diverging = ctx.rules.findDivergence(state, partition, position);
    diverges ||= diverging !== undefined;
    if (ctx.rules.provesProgress(diverging)) recordFetch(state, partition, follower, fetch, ctx);
  }

  if (diverges) respond(state, follower, fetch, ctx);
  else respondOrPark(state, follower, fetch, ctx);
}

export function onFetch(state: State, fetch: Of<"Fetch">, client: string, ctx: Node): void {
  if (fetch.waits) respondOrPark(state, client, fetch, ctx);
  else respond(state, client, fetch, ctx);
}

function respondOrPark(state: State, to: string, fetch: Fetch, ctx: Node): void {
  if (hasData(state, fetch, ctx)) return respond(state, to, fetch, ctx);

  // A fetch replaces the sender's parked one, unless it is older (a lower id), in which case it is dropped.
  const earlier = state.parked.find((parked) => parked.to === to);
  if (earlier === undefined) state.parked = [...state.parked, { to, fetch }];
  else if (earlier.fetch.id > fetch.id) return;
  else state.parked = state.parked.map((parked) => (parked === earlier ? { to, fetch } : parked));

  const wait = fetch.type === "ReplicaFetch" ? replicaFetchWait(ctx.options) : ctx.options.fetchMaxWait;
  ctx.setTimer("fetchWait", wait, to);
}

/** Answers the waiting fetches that have data now. It runs after each handler that may append or commit. */
export function completeFetches(state: State, ctx: Node): void {
  for (const { to, fetch } of state.parked) if (hasData(state, fetch, ctx)) completeFetch(state, ctx, to);
}

export function completeFetch(state: State, ctx: Node, to: string): void {
  const fetch = state.parked.find((parked) => parked.to === to)?.fetch;
  if (fetch === undefined) return;
  state.parked = state.parked.filter((parked) => parked.to !== to);
  ctx.cancelTimer("fetchWait", to);
  respond(state, to, fetch, ctx);
}

function hasData(state: State, fetch: Fetch, ctx: Node): boolean {
  if (fetch.type === "ReplicaFetch") {
    for (const partition in fetch.partitions) {
      const position = fetch.partitions[partition]!;
      if (state.ends[partition]! > position.offset && ctx.rules.isInLeaderEpoch(state, partition, position)) {
        return true;
      }
    }
    return false;
  }

  for (const partition in fetch.offsets) {
    const from = startOf(state, partition, fetch, ctx);
    if (from === undefined) continue;
    const isReset = from !== fetch.offsets[partition];
    if (isReset || from < ctx.rules.readableEnd(state, partition, ctx)) return true;
  }
  return false;
}

function respond(state: State, to: string, fetch: Fetch, ctx: Node): void {
  const { id } = fetch;
  if (fetch.type === "ReplicaFetch") {
    return ctx.send(to, { type: "ReplicaFetchResponse", id, partitions: replicaData(state, fetch, ctx) });
  }

  const partitions: MutableTable<FetchedData> = {};
  let moved = false;
  for (const partition in fetch.offsets) {
    const from = startOf(state, partition, fetch, ctx);
    moved ||= from === undefined;
    if (from === undefined) continue;
    const data = consumerData(state, partition, fetch.offsets[partition]!, from, ctx);
    // If a consumer that does not long-poll has read all it may, report a timed-out transaction that blocks the rest.
    const overdue = !fetch.waits && data.next === data.readable && overdueIn(state, partition, ctx);
    partitions[partition] = overdue ? { ...data, overdue } : data;
  }
  ctx.send(to, { type: "FetchResponse", id, partitions, moved });
}

function replicaData(state: State, fetch: Of<"ReplicaFetch">, ctx: Node): MutableTable<ReplicaData> {
  const partitions: MutableTable<ReplicaData> = {};
  for (const partition in fetch.partitions) {
    const position = fetch.partitions[partition]!;
    if (!ctx.rules.isInLeaderEpoch(state, partition, position)) continue;
    const { leaderEpoch, offset, lastEpoch } = position;

    const end = state.ends[partition]!;
    const highWatermark = state.highWatermarks[partition]!;
    const diverging = ctx.rules.findDivergence(state, partition, position);
    const batches = diverging !== undefined || offset >= end ? [] : readBatches(state.logs[partition]!, offset, end);
    const data = { leaderEpoch, offset, lastEpoch, batches, highWatermark };
    partitions[partition] = diverging === undefined ? data : { ...data, diverging };
  }
  return partitions;
}

/** Consumers see only committed records, and with read_committed only those before any open transaction. */
export const readableEnd = (state: State, partition: string, ctx: Node): number =>
  (ctx.options.isolationLevel === "read_committed" ? state.lastStableOffsets : state.highWatermarks)[partition]!;

/**
 * Whether this broker leads the partition and knows its true high watermark. A new leader does not until the
 * watermark reaches the offset at which its leadership began (KIP-207).
 */
export function knowsEnd(state: State, partition: string): boolean {
  const leadership = state.leading[partition];
  return leadership !== undefined && state.highWatermarks[partition]! >= leadership.startOffset;
}

/** The consumer's offset, or the one it is reset to. Undefined if this broker cannot serve the partition. */
function startOf(state: State, partition: string, fetch: Of<"Fetch">, ctx: Node): number | undefined {
  if (state.leading[partition] === undefined) return undefined;
  const offset = fetch.offsets[partition]!;
  const start = state.starts[partition]!;
  if (offset >= start && offset <= state.ends[partition]!) return offset;

  if (fetch.reset !== "latest") return start;
  return knowsEnd(state, partition) ? Math.max(start, ctx.rules.readableEnd(state, partition, ctx)) : undefined;
}

/** One partition's part of a response. `offset` is what the consumer requested, and `from` is that after any reset. */
function consumerData(state: State, partition: string, offset: number, from: number, ctx: Node): FetchedData {
  const readable = ctx.rules.readableEnd(state, partition, ctx);
  const stored = from < readable ? readBatches(state.logs[partition]!, from, readable) : [];
  const aborted = ctx.options.isolationLevel === "read_committed" ? state.aborted[partition] : undefined;
  const batches = stored.filter((batch) => batch.records.length > 0 && aborted?.get(batch.offset) === undefined);
  return {
    offset,
    from,
    batches,
    next: Math.max(from, endOf(stored.at(-1))),
    readable,
    logEnd: state.ends[partition]!,
  };
}
