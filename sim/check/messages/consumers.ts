/** Anomalies in what one consumer polled, by the names that jepsen.tests.kafka gives them. */
import type { Operation } from "../history.ts";
import { compareWhole, type Whole } from "../whole.ts";
import type { Words } from "../words.ts";
import { finding, type Finding, logName, told } from "./anomalies.ts";
import { keysIn } from "./final-polls.ts";
import { type Message, type Partition, polledBy } from "./partitions.ts";
import { say } from "../sentence.ts";

/**
 * Offsets must increase without skipping a message: always within one operation, and between the polls of a consumer
 * whose partitions are assigned. A subscriber's position may jump whenever its group rebalances, and a plain poll has
 * no position. A poll with steps and a key is a subscriber's: the key names its group.
 */
export function consumerFindings(
  partitions: ReadonlyMap<string, Partition>,
  operations: readonly Operation[],
  isPlain: (operation: Operation) => boolean,
  words: Words,
): Finding[] {
  const hasSubscribers = operations.some(({ f }) => f === "subscribe");
  const successors = new Map([...partitions].map(([key, partition]) => [key, successorsIn(partition)]));
  const positions = new Map<number, Map<string, Message>>();
  const findings: Finding[] = [];
  for (const operation of operations) {
    const before =
      hasSubscribers || isPlain(operation) || operation.key !== "" ? undefined : positions.get(operation.process);
    const position = before === undefined ? new Map<string, Message>() : positionAfter(operation, before);
    positions.set(operation.process, position);
    for (const message of polledBy(operation)) {
      const previous = position.get(message.key);
      position.set(message.key, message);
      if (previous === undefined || operation.notes?.rebalanced?.includes(message.key) === true) continue;
      const expected = successors.get(message.key)?.get(previous.offset);
      if (expected !== message.offset) findings.push(outOfOrder(previous, message, expected, words));
    }
  }
  return findings;
}

/** For each offset that is known to hold a message, the next one. */
function successorsIn({ acknowledged, polled }: Partition): Map<Whole | null, Whole | undefined> {
  const known = new Set(acknowledged.concat(polled).map(({ offset }) => offset));
  const offsets = [...known].filter((offset) => offset !== null && offset !== undefined).sort(compareWhole);
  return new Map(offsets.map((offset, place) => [offset, offsets[place + 1]]));
}

function positionAfter({ f, input, notes }: Operation, position: Map<string, Message>): Map<string, Message> {
  if (f !== "assign") return position;
  const kept = notes?.keepsPositions === true ? keysIn(input) : [];
  return new Map([...position].filter(([key]) => kept.includes(key)));
}

function outOfOrder(previous: Message, message: Message, expected: Whole | undefined, words: Words): Finding {
  const isBackwards = compareWhole(message.offset ?? 0, previous.offset ?? 0) <= 0;
  const isInternal = previous.operation === message.operation;
  const name = `${isInternal ? "int-" : ""}${isBackwards ? "nonmonotonic-poll" : "poll-skip"}`;
  const order = say`${told(message, words)} returned offset ${message.offset} of ${logName(message.key)} after offset ${previous.offset}`;
  const rule = isInternal ? "offsets within a poll must increase" : "a consumer's offsets must increase";
  return finding(
    name,
    isBackwards ? say`${order}, but ${rule}` : say`${order}, skipping offset ${expected}`,
    previous,
    message,
  );
}
