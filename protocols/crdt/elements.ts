/** Helpers for sets. A set is a record whose keys are the JSON texts of its elements. */
import type { Value } from "../../sim/protocol.ts";
import { keysOf, listingOf, valuesOf, type Entries } from "../../sim/protocol/growing.ts";
import { joinVectors } from "./context.ts";
import type { Vector } from "./context.ts";
import { hasSeen } from "./type.ts";
import type { Seen } from "./type.ts";

export const textOf = (element: Value): string => JSON.stringify(element);

/** Parses elements, in the same order at every replica. Shorter texts come first, so that 9 precedes 10. */
export const elementsOf = (texts: readonly string[]): Value[] =>
  texts.toSorted((a, b) => a.length - b.length || (a < b ? -1 : 1)).map((text) => JSON.parse(text) as Value);

/** The elements whose entries satisfy `isPresent`, in the order of `elementsOf`. */
export function elementsIn<Item>(set: Entries<Item>, isPresent: (item: Item, text: string) => boolean): Value[] {
  const texts = keysOf(set);
  const items = valuesOf(set);
  const isPresentAt = (_: unknown, at: number): boolean => isPresent(items[at]!, texts[at]!);

  // If all elements are natural numbers, as a workload's are, the listing has them parsed and sorted.
  // The history keeps what was read, so `slice` drops the spare capacity that `filter` leaves.
  const numbers = listingOf(set)?.indexes;
  if (numbers?.length === texts.length) return numbers.filter(isPresentAt).slice();
  return elementsOf(texts.filter(isPresentAt));
}

/** Groups the updates by element, and returns the elements whose updates satisfy `isPresent`. */
export function elementsWhere(visible: readonly Seen[], isPresent: (updates: readonly Seen[]) => boolean): Value[] {
  // A natural number stands for its own text, and sorts like it. That saves printing and parsing it.
  const byElement = new Map<number | string, Seen[]>();
  for (const update of visible) {
    const element = isNatural(update.value) ? update.value : textOf(update.value);
    const updates = byElement.get(element);
    if (updates === undefined) byElement.set(element, [update]);
    else updates.push(update);
  }

  const present: (number | string)[] = [];
  byElement.forEach((updates, element) => {
    if (isPresent(updates)) present.push(element);
  });
  if (present.every(isNatural)) return present.sort((a, b) => a - b);
  return elementsOf(present.map(String));
}

const isNatural = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

/** The updates of kind `f` that no update of kind `over` has seen, such as the additions that no removal observed. */
export function survivors(updates: readonly Seen[], f: string, over: string): readonly Seen[] {
  let saw: Vector | undefined;
  for (const update of updates) {
    if (update.f === over) saw = saw === undefined ? update.saw : joinVectors(saw, update.saw);
  }
  const overriding = { saw: saw ?? NOTHING_SEEN };
  return updates.filter((update) => update.f === f && !hasSeen(overriding, update));
}

const NOTHING_SEEN: Vector = {};
