/**
 * What may be wrong with a partition's messages, one function each, by the names that jepsen.tests.kafka gives them. Messages are unique
 * in their partition. Offsets may have gaps, where the system keeps notes of its own.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import { neverDone, shown, who, type Words } from "../words.ts";
import { type Message, type Partition } from "./partitions.ts";
import type { Whole } from "../whole.ts";
import { say, type Text } from "../sentence.ts";

export interface Finding {
  readonly anomaly: string;
  readonly detail: Text;
  /** The one that shows it last. */
  readonly operations: readonly Operation[];
}

type Rule = (partition: Partition, words: Words) => Finding | undefined;

/** One offset has two messages. */
const inconsistentOffsets: Rule = ({ acknowledged, polled, key }, words) => {
  const at = new Map<Whole, Message>();
  for (const message of [...acknowledged, ...polled]) {
    if (message.offset === null) continue;
    const before = getOrAdd(at, message.offset, () => message);
    if (valueText(before.value) === valueText(message.value)) continue;
    return finding("inconsistent-offsets", say`offset ${message.offset} of ${logName(key)} holds ${shown(before.value)} according to ${told(before, words)}, but ${shown(message.value)} according to ${told(message, words)}`, before, message);
  }
  return undefined;
};

/** One message is at two offsets. */
const duplicate: Rule = ({ acknowledged, polled, key }, words) => {
  const at = new Map<string, Message>();
  for (const message of [...acknowledged, ...polled]) {
    if (message.offset === null) continue;
    const text = valueText(message.value);
    const before = getOrAdd(at, text, () => message);
    if (before.offset === message.offset) continue;
    return finding("duplicate", say`${shown(message.value)} is at offset ${before.offset} of ${logName(key)} according to ${told(before, words)}, and at offset ${message.offset} according to ${told(message, words)}`, before, message);
  }
  return undefined;
};

/** What was polled had not been sent, or its sending had failed. */
const abortedRead: Rule = ({ sent, polled, key }, words) => {
  const message = polled.find(({ value }) => !sent.has(valueText(value)));
  return message === undefined ? undefined : finding("G1a", say`${told(message, words)} returned ${shown(message.value)} from ${logName(key)}${neverDone("sent successfully", message.value, [...sent.values()].map(({ value }) => value))}`, message);
};

/** What was acknowledged was polled by nobody, although somebody polled what lies behind it. */
const lostWrite: Rule = ({ acknowledged, polled, key }, words) => {
  const seen = new Set(polled.map(({ value }) => valueText(value)));
  const farthest = polled.reduce<Message | undefined>((most, one) => (one.offset! > (most?.offset ?? -1) ? one : most), undefined);
  const lost = acknowledged.find(({ offset, value }) => offset !== null && farthest !== undefined && offset < farthest.offset! && !seen.has(valueText(value)));
  if (lost === undefined || farthest === undefined) return undefined;
  return finding("lost-write", say`${told(lost, words)} put ${shown(lost.value)} at offset ${lost.offset} of ${logName(key)}, but no poll returned it, although ${told(farthest, words)} reached offset ${farthest.offset}`, lost, farthest);
};

/** A producer's later message lies before an earlier one. */
const nonmonotonicSend: Rule = ({ acknowledged, implied, key }, words) => {
  const latest = new Map<number, Message>();
  for (const message of [...acknowledged, ...implied]) {
    if (message.offset === null) continue;
    const before = latest.get(message.operation.process);
    if (message.operation.outcome === "ok") latest.set(message.operation.process, message);
    if (before === undefined || before.offset! < message.offset || before.operation.invoked > message.operation.invoked) continue;
    const name = before.operation === message.operation ? "int-nonmonotonic-send" : "nonmonotonic-send";
    return finding(name, say`${told(message, words)} put ${shown(message.value)} at offset ${message.offset} of ${logName(key)}, although the producer's earlier message ${shown(before.value)} is at offset ${before.offset}`, before, message);
  }
  return undefined;
};

/** A transaction polled its own message, which Kafka hides from every consumer until the commit. */
const precommittedRead: Rule = ({ sent, polled, key }, words) => {
  const message = polled.find(({ value, operation }) => sent.get(valueText(value))?.operation === operation);
  return message && finding("precommitted-read", say`${told(message, words)} polled its own message ${shown(message.value)} from ${logName(key)} before committing`, message);
};

/** A poll returned a message before its send began. */
const futureRead: Rule = ({ acknowledged, sent, polled, key }, words) => {
  const earliest = new Map([...sent.values(), ...acknowledged.toReversed()].map((message) => [valueText(message.value), message]));
  for (const message of polled) {
    const send = earliest.get(valueText(message.value));
    if (send === undefined || send.operation.invoked < message.operation.returned) continue;
    return finding("G1c-realtime", say`${told(message, words)} returned ${shown(message.value)} from ${logName(key)} before ${who(send.operation)} began to send it ${words.began(send.operation)}`, send, message);
  }
  return undefined;
};

export const rules: readonly Rule[] = [inconsistentOffsets, duplicate, abortedRead, precommittedRead, futureRead, lostWrite, nonmonotonicSend];

export function finding(anomaly: string, detail: Text, ...messages: readonly Message[]): Finding {
  return { anomaly, detail, operations: [...new Set(messages.map(({ operation }) => operation))] };
}

/** `c1's poll at 3s` */
export function told({ operation }: Pick<Message, "operation">, words: Words): Text {
  const when = operation.outcome === "info" ? words.began(operation) : words.ended(operation);
  return say`${who(operation)}'s ${operation.f === "exchange" ? "transaction" : operation.f} ${when}`;
}

/** Jepsen numbers its partitions, and "offset 0 of 2" would read as a count. */
export function logName(key: string): string {
  return /^\d+$/.test(key) ? `partition ${key}` : key;
}
