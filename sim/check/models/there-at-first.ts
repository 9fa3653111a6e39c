/**
 * Infers a container's unknown initial contents: the values that were removed or seen, but never inserted. If a queue
 * returns 7 before any enqueue of 7 can have happened, it started with a 7. `isAll` in the result says whether the
 * candidates are exhaustive.
 */
import { before } from "../fast/begun.ts";
import type { FastWay } from "../fast/way.ts";
import type { Operation } from "../history.ts";
import { type Beginnings, valueText } from "./model.ts";
import { byInput, mayPrecede } from "./starts.ts";

/** With up to this many initial values, every order is tried. */
const MAX_PERMUTED = 4;

/** Describes a container: its insert operation, its fast checker, and whether the order of its elements matters. */
export interface Container {
  readonly put: string;
  readonly fast: FastWay;
  readonly isOrdered: boolean;
}

/** The possible initial contents. It assumes that no client inserts a value that is still there from the start. */
export function thereAtFirst(
  part: readonly Operation[],
  { put, fast, isOrdered }: Container,
  isTimed: boolean,
): Beginnings {
  const initialValues = initialValuesIn(part, put, isTimed);
  const values = initialValues.flatMap(({ value, removals, peeks }) => {
    // A peek that follows every removal saw one more copy.
    const hasExtraCopy = peeks.some((peek) => removals.every((removal) => !mayPrecede(peek, removal, isTimed)));
    return Array<unknown>(removals.length + (hasExtraCopy ? 1 : 0)).fill(value);
  });
  // A peek may have seen a different copy of the value than the one that was removed, so the count is uncertain.
  const isCountExact = initialValues.every(({ removals, peeks }) => removals.length === 0 || peeks.length === 0);
  if (values.length < 2 || !isOrdered) return { values: [values], isAll: isCountExact };

  // Concurrent removals do not reveal the initial order, so any order that explains the history will do.
  // `before` makes up inserts that ended before the history began. With `false` they are concurrent, so the fast
  // checker chooses their order.
  const puts = before(
    values.map((input) => ({ f: put, input })),
    part[0]!.key,
    false,
  );
  const outcome = fast.judge([...puts, ...part]);
  if (outcome.verdict === "pass") {
    const initialPuts = outcome.order().filter((operation) => puts.includes(operation));
    return { values: [initialPuts.map(({ input }) => input)], isAll: true };
  }
  if (outcome.verdict === "fail" && isTimed) return { values: [values], isAll: isCountExact };
  return values.length > MAX_PERMUTED
    ? { values: [values], isAll: false }
    : { values: permutationsOf(values), isAll: isCountExact };
}

/**
 * A value that was observed before any insert of it, with the operations that removed it and that only peeked at it.
 */
interface InitialValue {
  readonly value: unknown;
  readonly removals: Operation[];
  readonly peeks: Operation[];
}

function initialValuesIn(part: readonly Operation[], put: string, isTimed: boolean): readonly InitialValue[] {
  const puts = byInput(part, put);
  const found = new Map<string, InitialValue>();
  const byCompletion = part.toSorted((a, b) => (a.returned === b.returned ? 0 : a.returned - b.returned));
  for (const operation of byCompletion) {
    const { f, output, outcome } = operation;
    if (f === put || outcome !== "ok" || (output ?? null) === null) continue;
    const text = valueText(output);
    const mayHaveBeenInserted = puts.get(text)?.some((insert) => mayPrecede(insert, operation, isTimed)) === true;
    if (mayHaveBeenInserted) continue;

    const initial = found.get(text) ?? { value: output, removals: [], peeks: [] };
    found.set(text, initial);
    if (f === "peek") initial.peeks.push(operation);
    else initial.removals.push(operation);
  }
  return [...found.values()];
}

function permutationsOf(values: readonly unknown[]): unknown[][] {
  if (values.length === 0) return [[]];
  return values.flatMap((value, at) => permutationsOf(values.toSpliced(at, 1)).map((rest) => [value, ...rest]));
}
