/**
 * Infers a set's unknown initial elements, for `--initial unknown`. `part` is the operations on one set, and `isTimed`
 * says whether real-time order applies across sessions. The result has the candidate sets in `values`, and `isAll` says
 * whether they are exhaustive.
 */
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
 * The smallest and the largest possible initial set. An element that was seen before any add must be initial. One that
 * was never found absent may be. If nothing is removed, no other candidate needs to be tried.
 */
export function elementsAtFirst(part: readonly Operation[], isTimed: boolean): Beginnings {
  const elements = evidenceOf(part);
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

function evidenceOf(part: readonly Operation[]): ElementEvidence[] {
  const elements = new Map<string, ElementEvidence>();
  const evidenceFor = (value: unknown): ElementEvidence => {
    const text = valueText(value);
    const evidence = elements.get(text) ?? { value, adds: [], present: [], absent: [], isRemoved: false };
    elements.set(text, evidence);
    return evidence;
  };

  for (const operation of part) {
    const { f, input, output, outcome } = operation;
    if (f === "read") continue;
    const evidence = evidenceFor(input);
    if (f === "add") evidence.adds.push(operation);
    if (f === "remove") evidence.isRemoved = true;
    // An add that changed nothing shows that the element was already present.
    if (outcome === "ok" && typeof output === "boolean") {
      const wasPresent = f === "add" ? !output : output;
      if (wasPresent) evidence.present.push(operation);
      else evidence.absent.push(operation);
    }
  }

  const reads = part.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  for (const read of reads) {
    for (const value of (read.output ?? []) as readonly unknown[]) evidenceFor(value).present.push(read);
  }
  for (const read of reads) {
    const seen = new Set(((read.output ?? []) as readonly unknown[]).map(valueText));
    for (const [text, evidence] of elements) if (!seen.has(text)) evidence.absent.push(read);
  }
  return [...elements.values()];
}
