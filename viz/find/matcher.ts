/** Tests whether an event matches a search. Each word of the search becomes a test, and all tests must pass. */
import { describeEvent, type Words } from "../../sim/explain/event.ts";
import { ELECTED, PROMOTED, withinPart } from "../../sim/record/leaders.ts";
import type { TraceEvent, TraceHeader } from "../../sim/trace/event.ts";
import type { Sought, SoughtWord } from "./wire.ts";

type Test = (event: TraceEvent) => boolean;

/** The kinds of events whose peer is the receiver. In all others, the peer is the sender. */
const KINDS_AT_SENDER: ReadonlySet<string> = new Set(["send", "duplicate", "corrupt", "wait"]);

/** What the steps call these events. Not every such event is a step, and the words must find all of them. */
const STEP_WORDS: ReadonlyMap<string, string> = new Map([
  [ELECTED, "is elected leader"],
  [PROMOTED, "is promoted to primary"],
  ["leader.stepped-down", "steps down"],
  ["primary.stepped-down", "steps down"],
]);

/** Whether the search needs the events' data: for their descriptions, or for the keys of transactions. */
export const needsData = ({ words }: Sought): boolean => words.some(({ field }) => field === "text" || field === "key");

/** The returned test must see every event of the run in order, because it remembers which operations match a key. */
export function matcherOf({ words }: Sought, header: TraceHeader, vocabulary: Words): Test {
  const endpoints = [...header.nodes, ...header.clients];
  // Test text last, because describing an event is slowest.
  const sorted = [...words].sort((a, b) => Number(a.field === "text") - Number(b.field === "text"));
  // The latest event's description is cached, because several text words may need it.
  let sentence: { readonly id: number; readonly text: string } | undefined;
  const sentenceOf = (event: TraceEvent): string => {
    if (sentence?.id !== event.id) {
      const asStep = event.kind === "emit" ? STEP_WORDS.get(withinPart(event.name)) : undefined;
      const text = describeEvent(event, header, vocabulary).toLowerCase();
      sentence = { id: event.id, text: asStep === undefined ? text : `${text}\n${asStep}` };
    }
    return sentence.text;
  };

  const tests = sorted.map((word): Test => {
    const test = testOf(word, endpoints, sentenceOf);
    return word.isNot ? (event) => !test(event) : test;
  });
  const keyTests = tests.filter((_, at) => sorted[at]?.field === "key");
  return (event) => {
    // Tests of keys remember operations, so they must not be short-circuited.
    const matchesKeys = keyTests.map((test) => test(event)).every(Boolean);
    return matchesKeys && tests.every((test) => keyTests.includes(test) || test(event));
  };
}

/** The test for one word, without its negation. */
function testOf(word: SoughtWord, endpoints: readonly string[], sentenceOf: (event: TraceEvent) => string): Test {
  const { field, spans = [], steps = [] } = word;
  const faults = new Set(word.faults);
  const values = new Set(word.values);
  const endpointNumbers = new Set(word.values.map((name) => endpoints.indexOf(name)));
  switch (field) {
    case "node":
      // `faults` has the events of the faults that affect these nodes.
      return ({ id, node }) => endpointNumbers.has(node) || faults.has(id);
    case "from":
      return ({ kind, node, peer }) => peer >= 0 && endpointNumbers.has(KINDS_AT_SENDER.has(kind) ? node : peer);
    case "to":
      return ({ kind, node, peer }) => peer >= 0 && endpointNumbers.has(KINDS_AT_SENDER.has(kind) ? peer : node);
    case "kind":
      return ({ kind }) => values.has(kind);
    case "type":
      return ({ name }) => values.has(name);
    case "term":
      // `spans` has the ranges of events in which a node was in one of these terms.
      return ({ id, node }) => spans.some(([spanNode, from, until]) => spanNode === node && from <= id && id < until);
    case "key":
      return testOfKeys(values);
    case "text": {
      const text = word.values.join(" ").toLowerCase();
      return (event) => steps.includes(event.id) || sentenceOf(event).includes(text);
    }
  }
}

/** Matches the operations on these keys, and all events that belong to them. */
function testOfKeys(keys: ReadonlySet<string>): Test {
  const matchingOperations = new Set<number>();
  return ({ data, key, kind, operation }) => {
    if (kind === "invoke") {
      const usesKey = keys.has(key) || keysOf(data).some((name) => keys.has(name));
      if (usesKey) matchingOperations.add(operation);
    }
    return operation >= 0 && matchingOperations.has(operation);
  };
}

/** The keys of a transaction such as `[["r", "k1", null], …]`. */
export function keysOf(data: unknown): string[] {
  if (!Array.isArray(data)) return [];
  return data.flatMap((step: unknown) => (Array.isArray(step) && typeof step[1] === "string" ? [step[1]] : []));
}
