/** What a history says of the messages of each partition: who sent them, at which offsets they are, and who polled them. */
import { getOrAdd } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import { valueText } from "../models/model.ts";
import { isWhole, type Whole } from "../whole.ts";
import { shown } from "../words.ts";

/** `["send", key, value]`, whose completion has `[offset, value]` for the value; `["poll"]`, whose completion has `{ key: [[offset, value], …] }`. */
type Step = readonly [f: "send", key: string, value: unknown] | readonly [f: "poll", messages?: { readonly [key: string]: readonly Sighting[] }];

type Sighting = readonly [offset: Whole, value: unknown];

export interface Message {
  readonly key: string;
  readonly value: unknown;
  /** Null where it is not known. */
  readonly offset: Whole | null;
  readonly operation: Operation;
}

export interface Partition {
  readonly key: string;
  /** By the message's text. Also of what never returned. */
  readonly sent: Map<string, Message>;
  /** In the order in which they were acknowledged. */
  readonly acknowledged: Message[];
  /** Sent by a transaction of unknown outcome that must have committed, because another of its messages was polled. */
  readonly implied: Message[];
  /** In the order of the polls' ends. */
  readonly polled: Message[];
}

/** Operations with steps; others say which partitions a consumer is about to poll. */
export const EXCHANGES: readonly string[] = ["send", "poll", "exchange"];

export function partitionsOf(operations: readonly Operation[]): Map<string, Partition> {
  const partitions = new Map<string, Partition>();
  const partition = (key: string): Partition => {
    return getOrAdd(partitions, key, () => ({ key, sent: new Map(), acknowledged: [], implied: [], polled: [] }));
  };
  const exchanges = operations.filter(({ f }) => EXCHANGES.includes(f)).sort((a, b) => a.returned - b.returned || a.invoked - b.invoked);
  for (const operation of exchanges) {
    for (const message of sentBy(operation)) {
      const { sent, acknowledged } = partition(message.key);
      sent.set(valueText(message.value), message);
      if (operation.outcome === "ok") acknowledged.push(message);
    }
    for (const message of polledBy(operation)) partition(message.key).polled.push(message);
  }
  for (const one of partitions.values()) learnOffsets(one);
  for (const operation of exchanges.filter(({ outcome }) => outcome === "info")) {
    const messages = sentBy(operation).flatMap(({ key, value }) => partition(key).sent.get(valueText(value)) ?? []);
    if (messages.some(({ offset }) => offset !== null)) for (const message of messages) partition(message.key).implied.push(message);
  }
  return partitions;
}

/** A send that did not return its offset takes it from a poll. */
function learnOffsets({ sent, acknowledged, polled }: Partition): void {
  const isUnplaced = ({ offset }: Message): boolean => offset === null;
  if (!acknowledged.some(isUnplaced) && ![...sent.values()].some(isUnplaced)) return;
  const offsets = new Map(polled.toReversed().map(({ value, offset }) => [valueText(value), offset]));
  const placed = (message: Message): Message => (message.offset === null ? { ...message, offset: offsets.get(valueText(message.value)) ?? null } : message);
  for (const [text, message] of sent) sent.set(text, placed(message));
  acknowledged.forEach((message, at) => (acknowledged[at] = placed(message)));
}

/** The partitions that an operation's polls name; undefined if it has no poll. */
export function polledKeys(operation: Operation): string[] | undefined {
  const polls = stepsOf(operation).filter((step) => step[0] === "poll");
  return polls.length === 0 ? undefined : polls.reduce<string[]>((keys, step) => keys.concat(Object.keys(step[1] ?? {})), []);
}

/** As if what was polled from before all that was sent here had been sent, too: by somebody earlier. */
export function withEarlier(partition: Partition): Partition {
  const first = partition.acknowledged.reduce<Whole | number>((least, { offset }) => (offset !== null && offset < least ? offset : least), Infinity);
  const earlier = partition.polled.filter(({ offset, value }) => offset! < first && !partition.sent.has(valueText(value)));
  return { ...partition, sent: new Map([...partition.sent, ...earlier.map((message) => [valueText(message.value), message] as const)]) };
}

export function sentBy(operation: Operation): Message[] {
  const sent: Message[] = [];
  for (const step of stepsOf(operation)) {
    if (step[0] !== "send") continue;
    const { 1: key, 2: value } = step;
    const isPlaced = operation.outcome === "ok" && Array.isArray(value) && value.length === 2;
    sent.push({ key, value: isPlaced ? (value as unknown[])[1] : value, offset: isPlaced ? ((value as unknown[])[0] as Whole | null) : null, operation });
  }
  return sent;
}

export function polledBy(operation: Operation): Message[] {
  if (operation.outcome !== "ok") return [];
  const polled: Message[] = [];
  for (const step of stepsOf(operation)) {
    const byKey = step[0] === "poll" ? step[1] : undefined;
    for (const key in byKey) for (const { 0: offset, 1: value } of byKey[key] as readonly Sighting[]) polled.push({ key, value, offset, operation });
  }
  return polled;
}

function stepsOf({ f, input, output, outcome }: Operation): readonly Step[] {
  if (!EXCHANGES.includes(f)) return [];
  return ((outcome === "ok" ? output : input) ?? []) as readonly Step[];
}

/** What is wrong with an operation's shape; undefined where nothing is. */
export function misfit(operation: Operation): string | undefined {
  if (!EXCHANGES.includes(operation.f)) return undefined;
  const { input, output, outcome } = operation;
  if (!isSteps(input)) return `expected a list of ["send", key, value] and ["poll"] steps, not ${shown(input)}`;
  if (outcome !== "ok" || (isSteps(output) && (output as readonly Step[]).every(hasOffset))) return undefined;
  return `${operation.f} must return a list of ["send", key, [offset, value]] and ["poll", { key: [[offset, value], …] }] steps with integer offsets, but it returned ${shown(output)}`;
}

function hasOffset([f, , value]: readonly unknown[]): boolean {
  return f !== "send" || !Array.isArray(value) || value.length !== 2 || value[0] === null || isWhole(value[0]);
}

function isSteps(value: unknown): boolean {
  return Array.isArray(value) && value.every((step: unknown) => Array.isArray(step) && ((step[0] === "send" && step.length === 3) || (step[0] === "poll" && (step.length === 1 || areMessages(step[1])))));
}

function areMessages(value: unknown): boolean {
  if (value === null) return true;
  return typeof value === "object" && Object.values(value).every(areSightings);
}

export function areSightings(value: unknown): boolean {
  return Array.isArray(value) && value.every((one: unknown) => Array.isArray(one) && one.length === 2 && isWhole(one[0]));
}
