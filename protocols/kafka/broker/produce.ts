/**
 * Handles Produce requests on a partition's leader. A producer numbers its requests to each broker. Per producer, the
 * broker keeps the `next` number to handle, and the requests that arrived `early`. A request's `oldest` is the lowest
 * number that the producer still waits for, so the broker need not wait for those before it.
 */
import type { ErrorCode, Of, ProducedBatch } from "../messages.ts";
import type { Node, State } from "../state.ts";
import { minIsr } from "../topics.ts";
import { appendAsLeader, whenCommitted } from "./leader.ts";

/** Kafka's clients use TCP, so a producer's requests are handled in order even where the network reorders them. */
export function onProduce(state: State, request: Of<"Produce">, client: string, ctx: Node): void {
  const { next, early } = state.connections[client] ?? { next: 0, early: [] };
  handleInOrder(state, client, Math.max(next, request.oldest), [...early, request], ctx);
}

function handleInOrder(state: State, client: string, first: number, requests: Of<"Produce">[], ctx: Node): void {
  let next = first;
  for (const request of requests.length > 1 ? requests.sort((a, b) => a.id - b.id) : requests) {
    if (request.id !== next) continue;
    next += 1;
    for (const batch of request.batches) produce(state, batch, request.id, client, ctx);
  }

  const early = requests.filter(({ id }) => id > next);
  // With acks=0 the producer never learns that a request was lost, so the broker must stop waiting for it.
  const startsWaiting = early.length > 0 && (next > first || requests.length === 1);
  if (startsWaiting && ctx.options.acks === "0") ctx.setTimer("missingRequest", ctx.options.retryBackoff, client);
  state.connections[client] = { next, early };
}

export function onMissingRequest(state: State, ctx: Node, client: string): void {
  const { early } = state.connections[client]!;
  if (early[0] !== undefined) handleInOrder(state, client, early[0].id, [...early], ctx);
}

function produce(state: State, batch: ProducedBatch, id: number, client: string, ctx: Node): void {
  const { partition, records } = batch;
  const result = append(state, batch, ctx);
  const { acks } = ctx.options;
  if (acks === "0") {
    if (result === "NOT_LEADER_OR_FOLLOWER") ctx.send(client, failure(id, partition, result));
    return;
  }
  if (typeof result !== "number") return ctx.send(client, failure(id, partition, result));

  const response = { type: "ProduceResponse", id, partition, offset: result, error: "" } as const;
  if (acks === "1") ctx.send(client, response);
  else whenCommitted(state, partition, client, response, ctx, result + records.length);
}

/** With acks=0 Kafka closes the connection instead, which also makes the producer refresh its metadata. */
const failure = (id: number, partition: string, error: ErrorCode) =>
  ({ type: "ProduceResponse", id, partition, offset: -1, error }) as const;

/** Returns the batch's offset, which for a duplicate is that of the first copy. */
function append(
  state: State,
  { partition, leaderEpoch, producer, records }: ProducedBatch,
  ctx: Node,
): number | ErrorCode {
  if (state.leading[partition]?.epoch !== leaderEpoch) return "NOT_LEADER_OR_FOLLOWER";
  const isUnderMinIsr = state.partitions[partition]!.isr.length < minIsr(partition, ctx.options);
  if (isUnderMinIsr && ctx.options.acks === "all") return "NOT_ENOUGH_REPLICAS";
  // A producer that is not idempotent sends the sequence number -1.
  if (producer.sequence >= 0) {
    const known = state.producers[partition]![producer.id];
    if (ctx.rules.isFencedProducer(known, producer)) return "INVALID_PRODUCER_EPOCH";
    const verdict = ctx.rules.checkSequence(known, producer);
    if (verdict === "gap") return "OUT_OF_ORDER_SEQUENCE_NUMBER";
    if (verdict !== "next") {
      ctx.sometimes("a retried batch is deduplicated");
      return verdict;
    }
  }
  return appendAsLeader(state, partition, { producer, records }, ctx).offset;
}
