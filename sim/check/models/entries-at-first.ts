/**
 * Checks of a log that was not empty when the history began. `entriesAtFirst` infers how many entries it may have
 * had. `withSoMany` then renumbers the offsets without the initial entries that no read saw, since those do not
 * matter. With 1,000 initial entries of which only offset 7 was read, offset 7 becomes 0, and the first append, at
 * 1,000, becomes 1.
 *
 * A `read` whose input is null returns the whole log, and any other returns the entry at that offset. A `Whole` is
 * an integer of any size, and `plus` and `negative` are its arithmetic.
 */
import type { Operation } from "../history.ts";
import { isWhole, negative, plus, type Whole } from "../whole.ts";
import { type Beginnings, type Count, valueText } from "./model.ts";
import { byInput, mayPrecede, startsOf } from "./starts.ts";

export interface Renumbered {
  /** The initial entries that are kept. */
  readonly entries: readonly unknown[];
  /** Rewrites an operation's offsets and results to match. */
  operation(operation: Operation): Operation;
}

/** Renumbers the operations on a log that starts with `initialLength` entries. */
export function withSoMany(initialLength: Whole, operations: readonly Operation[]): Renumbered {
  const reads = operations.filter(({ f, outcome }) => f === "read" && outcome === "ok");
  const fullReads = reads.filter(({ input }) => input === null).map(({ output }) => output as readonly unknown[]);

  // By initial offset: the entry that a read found there, or null if reads found nothing.
  const seen = new Map<Whole, unknown>();
  const recordEntry = (offset: Whole, value: unknown): void => {
    if (offset < initialLength && (seen.get(offset) ?? null) === null) seen.set(offset, value);
  };
  for (const { input, output } of reads) if (input !== null) recordEntry(input as Whole, output);
  // A read of the whole log also shows that the offset after its end was empty.
  for (const list of fullReads) {
    for (let offset = 0; offset <= list.length; offset++) recordEntry(offset, list[offset] ?? null);
  }

  const keptOffsets = [...seen.keys()].sort((a, b) => (a < b ? -1 : 1));
  const newOffsets = new Map(keptOffsets.map((offset, newOffset) => [offset, newOffset]));
  const afterInitialEntries = (offset: Whole): Whole => plus(plus(offset, negative(initialLength)), keptOffsets.length);
  const newOffsetOf = (offset: Whole): Whole => newOffsets.get(offset) ?? afterInitialEntries(offset);
  const withoutUnread = (list: readonly unknown[]): readonly unknown[] => [
    ...keptOffsets.filter((offset) => offset < list.length).map((offset) => list[Number(offset)]),
    ...list.slice(Number(initialLength)),
  ];

  return {
    // An initial entry that reads found empty gets a placeholder that equals no value, so those reads fail the
    // check.
    entries: keptOffsets.map((offset) => seen.get(offset) ?? { unseen: offset }),
    operation(operation) {
      const { f, input, output, outcome } = operation;
      if (f === "read" && input !== null) return { ...operation, input: newOffsetOf(input as Whole) };
      if (outcome !== "ok") return operation;
      if (f === "read") return { ...operation, output: withoutUnread(output as readonly unknown[]) };
      const returnsPosition = f === "length" || tellsOffset(operation);
      return returnsPosition ? { ...operation, output: afterInitialEntries(output as Whole) } : operation;
    },
  };
}

/** Whether an append returned its offset, as opposed to echoing its input. */
export function tellsOffset({ f, input, output }: Pick<Operation, "f" | "input" | "output">): boolean {
  return f === "append" && isWhole(output) && output !== input;
}

/**
 * The possible initial lengths of one log. The length is treated as a counter that each append increments: if the
 * first append lands at offset 5, it began at 5. It assumes that no initial entry is appended again.
 *
 * `isTimed` means that real-time order counts. `isAll` in the result says whether the candidates are exhaustive.
 */
export function entriesAtFirst(operations: readonly Operation[], isTimed: boolean): Beginnings {
  const appends = byInput(operations, "append");
  // By value: the offset at which a read found it, if only one append can have put it there.
  const appendOffsets = new Map<string, Whole>();
  let minLength: Whole = 0;
  let isAll = true;
  for (const operation of operations) {
    const { f, input, output, outcome } = operation;
    const isReadAtOffset = f === "read" && outcome === "ok" && input !== null;
    if (!isReadAtOffset || (output ?? null) === null) continue;

    const offset = input as Whole;
    const appendsOfValue = appends.get(valueText(output)) ?? [];
    const sourceCount = appendsOfValue.filter((append) => mayPrecede(append, operation, isTimed)).length;
    if (sourceCount === 1) appendOffsets.set(valueText(output), offset);
    if (sourceCount > 1) isAll = false;
    // No append can have produced the entry, so it is an initial one.
    if (sourceCount === 0 && offset >= minLength) minLength = plus(offset, 1);
  }

  const countOf = (operation: Operation): Count => countIn(operation, appendOffsets);
  if (operations.every((operation) => countOf(operation).found === undefined)) return { values: [minLength], isAll };

  const starts = startsOf(operations, countOf, isTimed);
  const values = starts.values.filter((start) => (start as Whole) >= minLength);
  return { values: values.length > 0 ? values : [minLength], isAll: starts.isAll };
}

/** Views an operation as one on a counter: how it changes the log's length, and the length that it observed. */
function countIn(operation: Operation, appendOffsets: ReadonlyMap<string, Whole>): Count {
  const { f, input, output, outcome } = operation;
  if (f === "append") {
    const hasOffset = outcome === "ok" && tellsOffset(operation);
    return { change: 1, found: hasOffset ? (output as Whole) : appendOffsets.get(valueText(input)) };
  }
  if (outcome !== "ok") return { change: 0, found: undefined };
  if (f === "length") return { change: 0, found: output as Whole };
  return { change: 0, found: input === null ? (output as readonly unknown[]).length : undefined };
}
