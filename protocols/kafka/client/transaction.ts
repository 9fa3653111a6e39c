/**
 * The producer's side of transactions. `phase` goes from "initializing" (getting an epoch) to "open" (taking records),
 * "flushing" (waiting for acknowledgements), "ending" (EndTxn is in flight), and back to "open". It becomes "fenced" if
 * another producer takes over a shared transactional id.
 *
 * A partition must be `added` at the coordinator before it gets records. `transactionOffsets` are a consumer's input
 * offsets, to be committed with its output. `call` repeats a request until `answered` sees a final response.
 */
import { chance } from "../../../sim/protocol.ts";
import type { Of } from "../messages.ts";
import { OFFSETS } from "../topics.ts";
import { answered, call } from "./connection.ts";
import { abortTransaction, endTransaction, hasSharedId, reportOutcome, transactionalIdOf } from "./outcome.ts";
import { producerOf, sendAll } from "./sender.ts";
import type { Client, Sender } from "./state.ts";

export function initTransactions(state: Sender, ctx: Client): void {
  state.phase = "initializing";
  call(state, "transaction", { type: "InitProducerId", transactionalId: transactionalIdOf(ctx) }, ctx);
}

function begin(state: Sender, epoch: number): void {
  if (epoch !== state.producerEpoch) state.sequences = {};
  state.phase = "open";
  state.producerEpoch = epoch;
  state.transaction += 1;
}

/** The transaction's interval starts with its first record. */
export function startTransactionTimer(state: Sender, ctx: Client): void {
  if (state.timedTransaction === state.transaction) return;
  state.timedTransaction = state.transaction;
  ctx.setTimer("transaction", ctx.options.transactionInterval);
}

const queued = (state: Sender): string[] => Object.keys(state.queues).filter((name) => state.queues[name]!.length > 0);

export const hasWrites = (state: Sender): boolean => state.written.length > 0 || queued(state).length > 0;

/** The application commits, or at `abortRate` aborts, once the brokers have acknowledged all its records. */
export function finishTransaction(state: Sender, ctx: Client): void {
  state.phase = "flushing";
  sendAll(state, ctx);
}

/** Takes the transaction's next step, if no request is in flight. */
export function advanceTransaction(state: Sender, ctx: Client): void {
  if ((state.phase !== "open" && state.phase !== "flushing") || state.calls.transaction !== undefined) return;

  const writing = queued(state);
  const offsets = state.transactionOffsets;
  const partitions = [...writing, ...(offsets === null ? [] : [OFFSETS])].filter((name) => !state.added.includes(name));
  const ofProducer = { transactionalId: transactionalIdOf(ctx), epoch: state.producerEpoch };
  if (partitions.length > 0) {
    return call(state, "transaction", { type: "AddPartitionsToTxn", ...ofProducer, partitions }, ctx);
  }

  if (state.phase === "open" || writing.length > 0 || state.calls.commit !== undefined) return;
  if (offsets !== null) return ctx.rules.commitInTransaction(state, ctx);
  const { abortRate } = ctx.options;
  endTransaction(state, abortRate > 0 && chance(ctx, abortRate) ? "abort" : "commit", ctx);
}

/** The offsets then take effect together with the output, and only if the consumer is still a member (KIP-447). */
export function commitInTransaction(state: Sender, ctx: Client): void {
  const producer = producerOf(state, OFFSETS, -1, ctx);
  call(state, "commit", { type: "OffsetCommit", ...state.transactionOffsets!, producer }, ctx);
}

function onInitialized(state: Sender, response: Of<"InitProducerIdResponse">, _: string, ctx: Client): void {
  if (answered(state, "transaction", response, ctx) !== undefined) begin(state, response.epoch);
}

function onPartitionsAdded(state: Sender, response: Of<"AddPartitionsToTxnResponse">, _: string, ctx: Client): void {
  const request = answered(state, "transaction", response, ctx);
  if (request?.type !== "AddPartitionsToTxn") return;
  if (response.error !== "") return abortTransaction(state, ctx);
  state.added.push(...request.partitions);
  sendAll(state, ctx);
}

function onEnded(state: Sender, response: Of<"EndTxnResponse">, _: string, ctx: Client): void {
  if (answered(state, "transaction", response, ctx) === undefined) return;
  const { outcome, epoch, error } = response;
  reportOutcome(state, outcome, ctx);
  ctx.emit("transaction.ended", { outcome });
  Object.assign(state, { outcome, added: [], transactionOffsets: null, isTransactionDue: false });
  ctx.cancelTimer("transaction");

  if (error === "PRODUCER_FENCED") ctx.emit("producer.fenced", { id: transactionalIdOf(ctx) });
  // A producer with an id of its own can be fenced only by a late request of its previous session, so it starts over.
  if (error === "PRODUCER_FENCED" && hasSharedId(ctx)) state.phase = "fenced";
  else if (epoch < 0) initTransactions(state, ctx);
  else begin(state, epoch);
}

export const transactionMessages = {
  InitProducerIdResponse: onInitialized,
  AddPartitionsToTxnResponse: onPartitionsAdded,
  EndTxnResponse: onEnded,
};

export const transactionTimers = {
  transaction(state: Sender): void {
    state.isTransactionDue = true;
  },
};
