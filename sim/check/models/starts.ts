/**
 * Infers unknown initial states: the helpers that all models share, and the inference for counters.
 *
 * A "start" is a candidate initial value. If a read returns 10 after one completed `add(3)` and concurrently with an
 * `add(1)`, the starts are 7 and 6. `countOf` gives an operation's `change` to the counter, and the value that it
 * `found` before that change, if it returned one. `isAll` in a result says whether the candidates are exhaustive.
 */
import { addTo } from "../../data/maps.ts";
import type { Operation } from "../history.ts";
import { negative, plus, type Whole } from "../whole.ts";
import { type Beginnings, type Count, valueText } from "./model.ts";

/** How many of the earliest results are examined. Few other operations can have preceded those. */
const MAX_RESULTS = 32;
/** The maximum number of candidates. Each needs a separate check. */
const MAX_STARTS = 64;

/** Whether one operation may precede another, given session order and, if `isTimed`, real-time order. */
export function mayPrecede(operation: Operation, other: Operation, isTimed: boolean): boolean {
  return operation.invoked < other.returned || !(isTimed || operation.client === other.client);
}

/** The operations of one name, grouped by input. */
export function byInput(part: readonly Operation[], f: string): ReadonlyMap<string, readonly Operation[]> {
  const found = new Map<string, Operation[]>();
  for (const operation of part) {
    if (operation.f !== f) continue;
    const text = valueText(operation.input);
    addTo(found, text, operation);
  }
  return found;
}

/**
 * A counter's possible initial values: a result minus the changes that may precede it. It uses the result that leaves
 * the fewest.
 */
export function startsOf(
  part: readonly Operation[],
  countOf: (operation: Operation) => Count,
  isTimed: boolean,
): Beginnings {
  const results = part
    .filter((operation) => countOf(operation).found !== undefined)
    // Two operations that never returned both have Infinity, whose difference is NaN.
    .sort((a, b) => (a.returned === b.returned ? 0 : a.returned - b.returned));
  let fewest: Beginnings | undefined;
  for (const operation of results.slice(0, MAX_RESULTS)) {
    const starts = startsBy(operation, part, countOf, isTimed);
    if (fewest === undefined || (starts.isAll && starts.values.length < fewest.values.length)) fewest = starts;
  }
  return fewest ?? { values: [0], isAll: true };
}

/** The initial values that one operation's result allows. */
function startsBy(
  operation: Operation,
  part: readonly Operation[],
  countOf: (operation: Operation) => Count,
  isTimed: boolean,
): Beginnings {
  let starts = new Set<Whole>([countOf(operation).found!]);
  for (const other of part) {
    const { change } = countOf(other);
    const isOrdered = isTimed || other.client === operation.client;
    const isLater = isOrdered && other.invoked > operation.returned;
    if (other === operation || change === 0 || isLater) continue;

    // A change that certainly came first is subtracted from every start. One that may have keeps both possibilities.
    const subtracted = [...starts].map((start) => plus(start, negative(change)));
    const isCertain = isOrdered && other.returned < operation.invoked;
    starts = new Set(isCertain ? subtracted : [...starts, ...subtracted]);
    if (starts.size > MAX_STARTS) return { values: [...starts].slice(0, MAX_STARTS), isAll: false };
  }
  return { values: [...starts], isAll: true };
}
