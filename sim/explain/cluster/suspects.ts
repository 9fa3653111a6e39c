/**
 * The few operations that a real cluster's failure is about (its suspects): those of a checker's counterexample, the
 * writes behind their results, and those that sent an identifier from a failed assertion's message.
 *
 * A call is one operation of the test. The final reads follow the workload, and the expectation `converged` fails if
 * they return different results.
 */
import { groupBy } from "../../data/group-by.ts";
import { hasEffect } from "../../faults/kinds.ts";
import type { ClusterRecorder, RecordedCall } from "./recorder.ts";

export interface ClusterFailure {
  /** The expectation that failed. */
  readonly name: string;
  readonly atNs: number;
  /** The failure is in the state that the server instances reported, so no client need have seen it. */
  readonly isOfState?: boolean;
  /** The instance that reported it. */
  readonly node?: string | undefined;
  /** For a checker's verdict: the invocations of its counterexample, the event that it points to, and its key. */
  readonly invocations?: readonly number[] | undefined;
  readonly event?: number | undefined;
  readonly key?: string | undefined;
  /** For a failed assertion: its message, and the call in which it failed. */
  readonly message?: string | undefined;
  readonly operation?: number | undefined;
}

/** The suspect calls. A call's value is the identifier from the assertion's message that it sent, if any. */
export type Suspects = ReadonlyMap<RecordedCall, string | undefined>;

/** A word that more calls than this sent identifies none of them. */
const MAX_SENDERS = 2;
const MAX_MENTIONS = 4;
const MAX_WRITERS = 2;

/** Escapes a text for a regular expression. */
const escaped = (text: string): string => text.replace(/[^\w\s]/g, (sign) => (sign < "\x80" ? `\\${sign}` : sign));

/**
 * The words of a message that may identify a request: those with a digit, such as `order-7`, `1/12` and `1001`. A
 * number of one or two digits may be a count, so it is joined to the word before it, as in `order 7`.
 */
function identifiersIn(message: string): string[] {
  const words = message.slice(0, 2_000).match(/[\p{L}\d]+(?:[-_./:@][\p{L}\d]+)*/gu) ?? [];
  const qualified = words.map((word, index) => (/^\d\d?$/.test(word) ? `${words[index - 1] ?? "#"} ${word}` : word));
  return [...new Set(qualified.filter((word) => /\d/.test(word)))];
}

/** The calls that sent an identifier that is in the message, each with that identifier. */
function mentioned(calls: readonly RecordedCall[], message: string): [RecordedCall, string][] {
  const found = identifiersIn(message).flatMap((word) => {
    const pattern = new RegExp(`(?<![A-Za-z\\d])${escaped(word)}(?![A-Za-z\\d])`);
    const senders = calls.filter(({ sent }) => pattern.test(sent));
    return senders.length > MAX_SENDERS ? [] : senders.map((call): [RecordedCall, string] => [call, word]);
  });
  return found.slice(0, MAX_MENTIONS);
}

const valuesOf = ({ end }: RecordedCall): unknown[] => [end?.output].flat();

/**
 * The suspects when final reads disagree: one read for each distinct result, preceded by the writes of the values that
 * only some of them returned. For [1, 2] and [1], that is the write of 2 and both reads.
 */
function divergence(calls: readonly RecordedCall[], finalReads: readonly RecordedCall[]): RecordedCall[] {
  const reads = [...new Map(finalReads.map((read) => [JSON.stringify(read.end?.output), read])).values()];
  const writers = reads.flatMap((read) => {
    const disputed = valuesOf(read).filter((value) => reads.some((other) => !valuesOf(other).includes(value)));
    return calls.filter(({ input }) => input !== null && disputed.includes(input)).slice(0, MAX_WRITERS);
  });
  return [...writers, ...reads];
}

/** The operation with the wrong result: the one that a checker points to, or a final read with the rarest result. */
export function culpritOf(
  calls: readonly RecordedCall[],
  { name, event, key }: ClusterFailure,
): RecordedCall | undefined {
  if (event === undefined) return undefined;
  if (name !== "converged") return calls.find(({ start, end }) => start.event === event || end?.event === event);

  const byResult = groupBy(finalReadsOf(calls, key), ({ end }) => JSON.stringify(end?.output));
  const [rarest] = [...byResult.values()].sort((a, b) => a.length - b.length);
  return rarest?.at(-1);
}

const finalReadsOf = (calls: readonly RecordedCall[], key: string | undefined): RecordedCall[] =>
  calls.filter((call) => call.key === key && call.isFinal && call.end?.outcome === "ok");

/** The entry point. `calls` are the candidates, in the order of their invocations. */
export function suspectsOf(calls: readonly RecordedCall[], failure: ClusterFailure): Suspects {
  const { name, invocations = [], event, key, message = "", operation } = failure;
  const onKey = calls.filter((call) => call.key === key);
  const isPointedAt = ({ start, end }: RecordedCall): boolean =>
    name !== "converged" && event !== undefined && (start.event === event || end?.event === event);
  const namedByFailure = calls.filter(
    (call) => call.operation === operation || invocations.includes(call.start.event) || isPointedAt(call),
  );

  // A stale read's counterexample does not include the write whose value the read returned, so it is added.
  const lastWriterOf = (value: unknown): RecordedCall[] =>
    onKey.filter(({ input }) => input !== null && input === value).slice(-1);
  const writesRead = namedByFailure.flatMap(({ f, end }) => (f === "read" ? lastWriterOf(end?.output) : []));
  const others = name === "converged" ? divergence(onKey, finalReadsOf(calls, key)) : writesRead;

  // In the map, the later entry wins. Mentions come last, so a call that is suspect for both reasons keeps its mention.
  const withoutMention = [...namedByFailure, ...others].map((call) => [call, undefined] as const);
  return new Map([...withoutMention, ...mentioned(calls, message)]);
}

/**
 * Operations to show if there are too few suspects: the last successful change before each crash, and the first
 * during each other fault and under each new leader.
 */
export function landmarksOf(calls: readonly RecordedCall[], { faults, elections }: ClusterRecorder): RecordedCall[] {
  const changes = calls.filter(({ f, end }) => f !== "read" && end?.outcome === "ok");
  const crashes = [...faults.values()].filter(({ name }) => hasEffect(name, "shutdown"));
  const lastBeforeCrash = crashes.flatMap(({ from }) => changes.findLast(({ end }) => end!.event < from.event) ?? []);

  const periods = [
    ...[...faults.values()]
      .filter((fault) => !crashes.includes(fault))
      .map(({ from, until }) => [from.timeNs, until?.timeNs ?? Infinity] as const),
    ...elections.slice(1).map(({ timeNs }) => [timeNs, Infinity] as const),
  ];
  const firstInPeriod = periods.flatMap(
    ([fromNs, untilNs]) => changes.find(({ start }) => start.timeNs >= fromNs && start.timeNs < untilNs) ?? [],
  );
  return changes.filter((call) => lastBeforeCrash.includes(call) || firstInPeriod.includes(call));
}
