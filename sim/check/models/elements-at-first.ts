/**
 * Infers a set's unknown initial elements from the operations on it, for `--initial unknown`. For example, if a read
 * returns {a} before any `add` of a, the set must have started with a.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import { type Beginnings, valueText } from "./model.ts";
import { mayPrecede } from "./starts.ts";

/** The evidence about one element: the operations that added it, and those that found it present or absent. */
interface ElementEvidence {
  readonly value: unknown;
  readonly adds: Operation[];
  readonly present: Operation[];
  readonly absent: Operation[];
  isRemoved: boolean;
}

/**
 * Returns the smallest and the largest possible initial set, in `values`. An element that was seen before any add
 * must be initial. One that was never found absent may be.
 *
 * `isAll` says that no other candidate needs to be tried, which is so if nothing is removed. `isTimed` says whether
 * real-time order applies across sessions.
 */
export function elementsAtFirst(operations: readonly Operation[], isTimed: boolean): Beginnings {
  const elements = evidenceOf(operations);
  const mustBeInitial = ({ adds, present }: ElementEvidence): boolean =>
    present.some((sighting) => !adds.some((add) => mayPrecede(add, sighting, isTimed)));
  const mayBeInitial = (evidence: ElementEvidence): boolean => mustBeInitial(evidence) || evidence.absent.length === 0;
  const smallest = elements.filter(mustBeInitial);
  const largest = elements.filter(mayBeInitial);
  const lists = [smallest, ...(largest.length > smallest.length ? [largest] : [])];
  return {
    values: lists.map((list) => list.map(({ value }) => value)),
    isAll: elements.every(({ isRemoved }) => !isRemoved),
  };
}

function evidenceOf(operations: readonly Operation[]): ElementEvidence[] {
  const elements = new Map<string, ElementEvidence>();
  const evidenceFor = (value: unknown): ElementEvidence => {
    const text = valueText(value);
    return getOrAdd(elements, text, () => ({ value, adds: [], present: [], absent: [], isRemoved: false }));
  };

  for (const operation of operations) {
    const { f, input, output, outcome } = operation;
    if (f === "read") continue;
    const evidence = evidenceFor(input);
    if (f === "add") evidence.adds.push(operation);
    if (f === "remove") evidence.isRemoved = true;
    // A boolean result is evidence. An `add` returns false if the element was present; other operations return true.
    if (outcome === "ok" && typeof output === "boolean") {
      const wasPresent = f === "add" ? !output : output;
      if (wasPresent) evidence.present.push(operation);
      else evidence.absent.push(operation);
    }
  }

  const reads = operations.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  for (const read of reads) {
    for (const value of (read.output ?? []) as readonly unknown[]) evidenceFor(value).present.push(read);
  }
  // A second pass, because an element may be named only by a later read.
  for (const read of reads) {
    const seen = new Set(((read.output ?? []) as readonly unknown[]).map(valueText));
    for (const [text, evidence] of elements) if (!seen.has(text)) evidence.absent.push(read);
  }
  return [...elements.values()];
}
