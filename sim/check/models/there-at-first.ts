/**
 * Infers a container's unknown initial contents: the values that were removed or seen, but never inserted. If a queue
 * returns 7 before any enqueue of 7 can have happened, it started with a 7.
 *
 * The result lists candidates for the initial contents, and `isAll` says whether that list is exhaustive. `isTimed`
 * means that the real-time order of operations counts, as it does for linearizability.
 */
import { getOrAdd } from "../../data/maps.ts";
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

/**
 * `operations` are those on one container. It assumes that no client inserts a value that is still there from the
 * start.
 */
export function thereAtFirst(
  operations: readonly Operation[],
  { put, fast, isOrdered }: Container,
  isTimed: boolean,
): Beginnings {
  const initialValues = initialValuesIn(operations, put, isTimed);
  const values = initialValues.flatMap(({ value, removals, peeks }) => {
    // Each removal took one initial copy of the value. A peek after all the removals proves that there was one
    // more.
    const hasExtraCopy = peeks.some((peek) => removals.every((removal) => !mayPrecede(peek, removal, isTimed)));
    return Array<unknown>(removals.length + (hasExtraCopy ? 1 : 0)).fill(value);
  });
  // A peek may have seen a different copy of the value than the one that was removed, so the count is uncertain.
  const isCountExact = initialValues.every(({ removals, peeks }) => removals.length === 0 || peeks.length === 0);
  if (values.length < 2 || !isOrdered) return { values: [values], isAll: isCountExact };

  // Concurrent removals do not reveal the initial order, so any order that explains the history will do.
  // `before` makes up inserts that ended before the history began. Its last argument, `false`, makes them
  // concurrent with each other, so the fast checker is free to choose their order.
  const inserts = before(
    values.map((input) => ({ f: put, input })),
    operations[0]!.key,
    false,
  );
  const outcome = fast.judge([...inserts, ...operations]);
  if (outcome.verdict === "pass") {
    const initialInserts = outcome.order().filter((operation) => inserts.includes(operation));
    return { values: [initialInserts.map(({ input }) => input)], isAll: true };
  }
  // The fast checker has ruled out every order, so any one will do to show the failure.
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

function initialValuesIn(operations: readonly Operation[], put: string, isTimed: boolean): readonly InitialValue[] {
  const inserts = byInput(operations, put);
  const found = new Map<string, InitialValue>();
  const byCompletion = operations.toSorted((a, b) => (a.returned === b.returned ? 0 : a.returned - b.returned));
  for (const operation of byCompletion) {
    const { f, output, outcome } = operation;
    if (f === put || outcome !== "ok" || (output ?? null) === null) continue;
    const text = valueText(output);
    const mayHaveBeenInserted = inserts.get(text)?.some((insert) => mayPrecede(insert, operation, isTimed)) === true;
    if (mayHaveBeenInserted) continue;

    const initial = getOrAdd(found, text, () => ({ value: output, removals: [], peeks: [] }));
    if (f === "peek") initial.peeks.push(operation);
    else initial.removals.push(operation);
  }
  return [...found.values()];
}

function permutationsOf(values: readonly unknown[]): unknown[][] {
  if (values.length === 0) return [[]];
  return values.flatMap((value, at) => permutationsOf(values.toSpliced(at, 1)).map((rest) => [value, ...rest]));
}
