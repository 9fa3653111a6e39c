/**
 * The final reads: a client without a consumer group reads every partition from its start, to see what survived.
 *
 * It reads in rounds. When a round finds every partition at its end, it invokes one last poll and starts another round.
 * If that finds nothing new, the poll completes as empty, which tells the checker that the log is drained. Otherwise
 * the poll fails, and reading continues.
 *
 * An offset of -1 makes the broker start at the earliest record. A response's `readable` is the end that a consumer may
 * read, which is before `logEnd` while records are uncommitted or, with read_committed, a transaction is open.
 */
import { ms, type ClientProgram, type NodeId, type Operation } from "../../../sim/protocol.ts";
import type { FetchedData, Of } from "../messages.ts";
import { replicaFetchWait } from "../options.ts";
import { inputPartitions, isInput, NO_LEADER, type MutableTable } from "../topics.ts";
import { applyMetadata, brokersOf, leaderOf } from "./connection.ts";
import { recordPoll } from "./outcome.ts";
import { decode } from "./schemas.ts";
import { newConnection, type Client, type Connection } from "./state.ts";

/** The pause after a round that drained every partition. Any other round lasts for twice the replicas' fetch wait. */
const NEXT_ROUND_DELAY = ms(50);

interface Reader extends Connection {
  offsets: MutableTable<number>;
  /** The partitions that were at their end in this round, and the id of the round's first fetch. */
  drained: string[];
  firstId: number;
  /** The poll that will show that nothing is left, once another round has confirmed it. */
  lastPoll: Operation | null;
  isDone: boolean;
  /** By partition and offset: for how many rounds an open transaction that is past its timeout has blocked it there. */
  blocked: MutableTable<number>;
}

function boot(ctx: Client): Reader {
  const offsets = Object.fromEntries(inputPartitions(ctx.options.partitions).map((partition) => [partition, -1]));
  const state = { ...newConnection(), offsets, drained: [], firstId: 0, lastPoll: null, isDone: false, blocked: {} };
  startRound(state, ctx);
  return state;
}

/** It asks every broker for metadata, so that a deposed leader's short log is not taken for the end. */
function startRound(state: Reader, ctx: Client): void {
  state.drained = [];
  state.firstId = state.nextId;
  for (const broker of brokersOf(ctx)) ctx.send(broker, { type: "Metadata" });
  for (const partition in state.offsets) fetch(state, partition, ctx);
  ctx.setTimer("read", 2 * replicaFetchWait(ctx.options));
}

function fetch(state: Reader, partition: string, ctx: Client): void {
  const broker = leaderOf(state, partition);
  const offsets = { [partition]: state.offsets[partition]! };
  if (broker !== NO_LEADER) {
    ctx.send(broker, { type: "Fetch", id: state.nextId++, offsets, reset: "earliest", waits: false });
  }
}

function onMetadata(state: Reader, response: Of<"MetadataResponse">, _: NodeId, ctx: Client): void {
  if (state.isDone) return;
  // `applyMetadata` returns the partitions whose leader changed. Their ends must be confirmed again.
  for (const partition of applyMetadata(state, response, ctx)) {
    state.drained = state.drained.filter((other) => other !== partition);
    if (isInput(partition)) state.offsets[partition] ??= -1;
    if (partition in state.offsets) fetch(state, partition, ctx);
  }
}

function onFetchResponse(state: Reader, response: Of<"FetchResponse">, broker: NodeId, ctx: Client): void {
  for (const [partition, data] of Object.entries(response.partitions)) {
    if (state.isDone || data.offset !== state.offsets[partition] || broker !== leaderOf(state, partition)) continue;
    state.offsets[partition] = data.next;
    if (data.batches.length > 0) read(state, partition, data, ctx);
    if (data.overdue !== undefined && data.next < data.logEnd) noteBlocked(state, partition, data, ctx);

    const isAtEnd = data.next === data.logEnd;
    // A response to an earlier round's fetch does not prove that the partition is still at its end.
    const isFromEarlierRound = response.id < state.firstId;
    if (data.next < data.readable || (isAtEnd && isFromEarlierRound)) fetch(state, partition, ctx);
    else if (isAtEnd && !state.drained.includes(partition)) state.drained.push(partition);
    if (isDrained(state)) ctx.setTimer("read", NEXT_ROUND_DELAY);
  }
}

const isDrained = ({ drained, offsets }: Reader): boolean => drained.length === Object.keys(offsets).length;

/**
 * Reports a hanging transaction once it has blocked the reader for longer than Kafka could need to abort it: a failover
 * of its coordinator, a cleanup interval, and five rounds for retries of its markers.
 */
function noteBlocked(state: Reader, partition: string, { next, overdue }: FetchedData, ctx: Client): void {
  const { brokerSessionTimeout, transactionCleanupInterval } = ctx.options;
  const place = `${partition} ${next}`;
  state.blocked[place] = (state.blocked[place] ?? 0) + 1;
  const roundLength = 2 * replicaFetchWait(ctx.options);
  const maxRounds = Math.ceil((brokerSessionTimeout + transactionCleanupInterval) / roundLength) + 5;
  if (state.blocked[place] === maxRounds) ctx.emit("transaction.hanging", { ...overdue, partition });
}

function read(state: Reader, partition: string, { batches }: FetchedData, ctx: Client): void {
  for (const { offset, records, producer } of batches) {
    for (const [at, { schema }] of records.entries()) decode(partition, offset + at, schema, ctx);
    ctx.emit("batch.replayed", { partition, session: producer?.session ?? "", ids: records.map(({ id }) => id) });
  }

  const found = batches.flatMap(({ offset, records }) => records.map((record, at) => [record, offset + at] as const));
  recordPoll(partition, found, ctx);
  if (state.lastPoll !== null) ctx.complete(state.lastPoll, { type: "fail", error: "the log has grown" });
  state.lastPoll = null;
}

function onRoundOver(state: Reader, ctx: Client): void {
  if (!isDrained(state)) return startRound(state, ctx);
  if (state.lastPoll === null) {
    state.lastPoll = ctx.invoke("poll", "", [["poll"]]);
    return startRound(state, ctx);
  }
  ctx.complete(state.lastPoll, { type: "ok", value: [["poll", {}]] });
  state.isDone = true;
}

export const reader: ClientProgram = {
  boot,
  invokes: ["poll"],
  onOperation: {},
  onMessage: { MetadataResponse: onMetadata, FetchResponse: onFetchResponse },
  onTimer: { read: onRoundOver },
  inspect: ({ offsets, isDone }: Reader) => ({ positions: offsets, drained: isDone }),
};
