/** Ends sends and transactions, and reports their outcome to the application. */
import type { Completion, Operation, Value } from "../../../sim/protocol.ts";
import { offsetInHistory, type KafkaRecord, type Outcome } from "../batch.ts";
import { clientOf, type MutableTable } from "../topics.ts";
import { call, cancelCall } from "./connection.ts";
import type { Client, Sender } from "./state.ts";

/** Completes the workload's operation `id`. A consumer's output records have the id -1, and no operation. */
export function completeSend(id: number, completion: Completion, ctx: Client): void {
  if (id >= 0) ctx.complete({ operation: id } as Operation, completion);
}

/**
 * Adds a poll to the history. A record's `among` is the number of partitions when it was sent, if the topic had grown.
 * Growth moves keys, and a key has no order across its partitions, so each value of `among` gets its own poll.
 */
export function recordPoll(
  by: string,
  records: readonly (readonly [KafkaRecord, offset: number])[],
  ctx: Client,
): void {
  const parts: { readonly among: number; readonly byKey: MutableTable<Value[]> }[] = [];
  for (const [record, offset] of records) {
    const { among = 0, key, value } = record;
    let part = parts.find((candidate) => candidate.among === among);
    if (part === undefined) {
      part = { among, byKey: {} };
      parts.push(part);
    }
    part.byKey[key] ??= [];
    part.byKey[key].push([offsetInHistory(record, offset), value]);
  }

  if (parts.length > 1) parts.sort((a, b) => a.among - b.among);
  for (const { byKey } of parts.length === 0 ? [{ byKey: {} }] : parts) {
    ctx.complete(ctx.invoke("poll", by, [["poll"]]), { type: "ok", value: [["poll", byKey]] });
  }
}

export const hasSharedId = (ctx: Client): boolean => ctx.options.sharedTransactionalId && ctx.kind === "producer";

/** It stays the same when the client restarts. */
export const transactionalIdOf = (ctx: Client): string => (hasSharedId(ctx) ? "producers" : clientOf(ctx.self));

export function endTransaction(state: Sender, outcome: Outcome, ctx: Client): void {
  state.phase = "ending";
  const ofProducer = { transactionalId: transactionalIdOf(ctx), epoch: state.producerEpoch };
  call(state, "transaction", { type: "EndTxn", ...ofProducer, outcome }, ctx);
}

export function abortTransaction(state: Sender, ctx: Client): void {
  if (state.phase !== "open" && state.phase !== "flushing") return;
  for (const { records } of Object.values(state.queues).flat()) {
    for (const { id } of records) state.written.push({ id, offset: -1 });
  }
  state.queues = {};
  cancelCall(state, "commit", ctx);
  // This producer never asks to commit it, so the outcome is certain already.
  reportOutcome(state, "abort", ctx);
  endTransaction(state, "abort", ctx);
}

export function reportOutcome(state: Sender, outcome: Outcome | "unknown", ctx: Client): void {
  for (const { id, offset } of state.written.splice(0)) {
    if (outcome === "commit") completeSend(id, { type: "ok", value: offset }, ctx);
    else if (outcome === "abort") completeSend(id, { type: "fail", error: "transaction aborted" }, ctx);
    else completeSend(id, { type: "info", error: "transaction outcome unknown" }, ctx);
  }
}
