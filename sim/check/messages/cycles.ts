/** Kafka transactions that each polled a message of the next one: G1c with write-read edges only. */
import type { Operation } from "../history.ts";
import { CommitOrder, WR } from "../isolation/commit-order.ts";
import { valueText } from "../models/model.ts";
import { who, type Words } from "../words.ts";
import type { Finding } from "./anomalies.ts";
import type { Partition } from "./partitions.ts";
import { joined, say } from "../sentence.ts";

export function readCycles(
  partitions: readonly Partition[],
  operations: readonly Operation[],
  words: Words,
): Finding[] {
  const places = new Map(operations.map((operation, place) => [operation, place]));
  const order = new CommitOrder(operations.length);
  for (const { polled, sent } of partitions) {
    for (const { value, operation } of polled) {
      const sender = sent.get(valueText(value))?.operation;
      if (sender !== undefined) order.add(places.get(sender) ?? 0, places.get(operation) ?? 0, WR);
    }
  }
  const cycle = (order.cycle() ?? []).flatMap(({ from }) => operations[from] ?? []);
  if (cycle.length === 0) return [];
  const names = joined(
    cycle.map((operation) => say`${who(operation)}'s transaction, begun ${words.began(operation)}`),
    "; ",
  );
  const detail = say`${cycle.length} transactions polled each other's messages in a cycle: ${names}`;
  return [{ anomaly: "G1c", detail, operations: cycle }];
}
