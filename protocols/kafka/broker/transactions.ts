/**
 * The transaction coordinator (KIP-98). Every transaction ends with a new producer epoch (KIP-890). Its decision is
 * committed to the transaction log before any marker is written.
 *
 * A transaction is Empty, then Ongoing once it has partitions, Prepare once it is decided, and Complete when every
 * partition has committed its marker.
 *
 * A marker is the batch that commits or aborts the transaction in one partition. A producer with an older epoch than
 * the coordinator's is fenced: its requests are rejected. `owner` is the client that last initialized the transactional
 * id. In a response, the error "" means success, and an epoch of -1 that the producer gets none. The coordinator is the
 * leader of the partition `TRANSACTIONS`. `whenCommitted` delays a message until a partition's log so far is committed.
 */
import type { Outcome, Transaction } from "../batch.ts";
import type { ErrorCode, Of } from "../messages.ts";
import { replicaFetchWait } from "../options.ts";
import type { Node, State } from "../state.ts";
import { NO_LEADER, OFFSETS, TRANSACTIONS } from "../topics.ts";
import { appendAsLeader, whenCommitted } from "./leader.ts";
import { applyOffsets } from "./offsets.ts";

const UNUSED: Transaction = { epoch: -1, owner: "", status: "Empty", partitions: [], startedAt: 0, ended: null };

export function loadTransactions(state: State, ctx: Node): void {
  for (const { entry } of state.logs[TRANSACTIONS]!) {
    if (entry?.type === "transaction") state.transactions[entry.id] = entry.transaction;
  }
  ctx.setTimer("abortTransactions", ctx.options.transactionCleanupInterval);
  for (const id in state.transactions) writeMarkers(state, ctx, id);
}

function save(state: State, id: string, transaction: Transaction, ctx: Node): void {
  state.transactions[id] = transaction;
  appendAsLeader(state, TRANSACTIONS, { records: [], entry: { type: "transaction", id, transaction } }, ctx);
}

/** Each transaction gets a new epoch, so that a delayed request of one cannot affect the next. */
export const epochAfterTransaction = (epoch: number): number => epoch + 1;

/** A new producer fences every earlier one that has the same transactional id. */
export const epochAfterInit = (epoch: number): number => epoch + 1;

function endTransaction(state: State, id: string, outcome: Outcome, ctx: Node): void {
  const transaction = state.transactions[id]!;
  const { epoch, partitions, startedAt } = transaction;
  const status = partitions.length === 0 ? "Complete" : "Prepare";
  save(
    state,
    id,
    { ...transaction, epoch: ctx.rules.epochAfterTransaction(epoch), status, ended: { epoch, outcome } },
    ctx,
  );
  if (status === "Prepare") {
    const event = outcome === "commit" ? "transaction.committed" : "transaction.aborted";
    ctx.emit(event, { id, time: Math.max(0, ctx.now - startedAt) });
  }
  writeMarkers(state, ctx, id);
}

/** Sends the marker to each partition that lacks it. A timer repeats this until all have committed it. */
export function writeMarkers(state: State, ctx: Node, id: string): void {
  const transaction = state.transactions[id];
  if (transaction?.status !== "Prepare") return;

  ctx.setTimer("markers", 2 * replicaFetchWait(ctx.options), id);
  const marker = { id, epoch: transaction.epoch, outcome: transaction.ended!.outcome };
  for (const partition of transaction.partitions) {
    const leader = state.image.partitions[partition]?.leader ?? NO_LEADER;
    if (leader !== NO_LEADER) {
      whenCommitted(state, TRANSACTIONS, leader, { type: "WriteTxnMarker", partition, marker }, ctx);
    }
  }
}

/** Runs on the partition's leader. */
export function onWriteTxnMarker(
  state: State,
  { partition, marker }: Of<"WriteTxnMarker">,
  from: string,
  ctx: Node,
): void {
  if (state.leading[partition] === undefined) return;
  if (!ctx.rules.hasMarker(state.producers[partition]![marker.id], marker)) {
    const batch = appendAsLeader(state, partition, { records: [], marker }, ctx);
    if (partition === OFFSETS) applyOffsets(state, batch);
  }
  whenCommitted(state, partition, from, { type: "WriteTxnMarkerResponse", partition, marker }, ctx);
}

export function onMarkerWritten(
  state: State,
  { partition, marker }: Of<"WriteTxnMarkerResponse">,
  _: string,
  ctx: Node,
): void {
  const transaction = state.transactions[marker.id];
  if (transaction?.status !== "Prepare" || transaction.epoch !== marker.epoch) return;

  const partitions = transaction.partitions.filter((other) => other !== partition);
  if (partitions.length > 0) state.transactions[marker.id] = { ...transaction, partitions };
  else save(state, marker.id, { ...transaction, status: "Complete", partitions }, ctx);
}

/** A producer that has crashed never ends its transaction, so the coordinator must. */
export const hasExpired = ({ status, startedAt }: Transaction, ctx: Node): boolean =>
  status === "Ongoing" && ctx.now - startedAt >= ctx.options.transactionTimeout;

export function onAbortTimer(state: State, ctx: Node): void {
  if (state.leading[TRANSACTIONS] === undefined) return;
  ctx.setTimer("abortTransactions", ctx.options.transactionCleanupInterval);
  for (const [id, transaction] of Object.entries(state.transactions)) {
    if (!ctx.rules.hasExpired(transaction, ctx)) continue;
    ctx.emit("transaction.expired", { id, time: ctx.now - transaction.startedAt });
    endTransaction(state, id, "abort", ctx);
  }
}

/** Gives a producer a new epoch. It first aborts any transaction that the previous producer with this id left open. */
export function onInitProducerId(
  state: State,
  { id, transactionalId }: Of<"InitProducerId">,
  client: string,
  ctx: Node,
): void {
  const response = { type: "InitProducerIdResponse", id, error: "", epoch: -1 } as const;
  if (state.leading[TRANSACTIONS] === undefined) {
    return ctx.send(client, { ...response, error: "NOT_LEADER_OR_FOLLOWER" });
  }

  if (state.transactions[transactionalId]?.status === "Ongoing") {
    state.transactions[transactionalId] = { ...state.transactions[transactionalId], owner: client };
    endTransaction(state, transactionalId, "abort", ctx);
  }

  const before = state.transactions[transactionalId] ?? UNUSED;
  if (before.status === "Prepare") return ctx.send(client, { ...response, error: "CONCURRENT_TRANSACTIONS" });
  const epoch = Math.max(0, ctx.rules.epochAfterInit(before.epoch));
  save(state, transactionalId, { ...before, epoch, owner: client, status: "Empty" }, ctx);
  whenCommitted(state, TRANSACTIONS, client, { ...response, epoch }, ctx);
}

export function onAddPartitions(state: State, request: Of<"AddPartitionsToTxn">, client: string, ctx: Node): void {
  const responseWith = (error: ErrorCode): Of<"AddPartitionsToTxnResponse"> => ({
    type: "AddPartitionsToTxnResponse",
    id: request.id,
    error,
  });
  if (state.leading[TRANSACTIONS] === undefined) return ctx.send(client, responseWith("NOT_LEADER_OR_FOLLOWER"));
  const transaction = state.transactions[request.transactionalId] ?? UNUSED;
  if (request.epoch !== transaction.epoch) return ctx.send(client, responseWith("INVALID_PRODUCER_EPOCH"));
  if (transaction.status === "Prepare") return ctx.send(client, responseWith("CONCURRENT_TRANSACTIONS"));

  const partitions = [...new Set([...transaction.partitions, ...request.partitions])];
  const startedAt = transaction.status === "Ongoing" ? transaction.startedAt : ctx.now;
  save(state, request.transactionalId, { ...transaction, status: "Ongoing", partitions, startedAt }, ctx);
  whenCommitted(state, TRANSACTIONS, client, responseWith(""), ctx);
}

/** Reports how the transaction of the request's epoch ended, whether this request, a retry or a timeout ended it. */
export function onEndTxn(state: State, request: Of<"EndTxn">, client: string, ctx: Node): void {
  const { id, transactionalId, epoch } = request;
  const response = { type: "EndTxnResponse", id, error: "", outcome: "unknown", epoch: -1 } as const;
  if (state.leading[TRANSACTIONS] === undefined) {
    return ctx.send(client, { ...response, error: "NOT_LEADER_OR_FOLLOWER" });
  }

  const before = state.transactions[transactionalId] ?? UNUSED;
  if (epoch === before.epoch) {
    if (before.status === "Prepare") return ctx.send(client, { ...response, error: "CONCURRENT_TRANSACTIONS" });
    endTransaction(state, transactionalId, before.status === "Ongoing" ? request.outcome : "abort", ctx);
  }

  const { ended, owner, epoch: currentEpoch } = state.transactions[transactionalId] ?? UNUSED;
  const outcome = ended?.epoch === epoch ? ended.outcome : "unknown";
  const isFenced = owner !== client && currentEpoch > epoch;
  const result = isFenced
    ? ({ error: "PRODUCER_FENCED" } as const)
    : { epoch: currentEpoch >= epoch ? currentEpoch : -1 };
  whenCommitted(state, TRANSACTIONS, client, { ...response, outcome, ...result }, ctx);
}
