/**
 * Checks a replica's value against the specification of a user's CRDT: one of the four bundled ones, or the user's own
 * function. A specification derives the allowed values from the visible updates, those that the replica has applied.
 * One update "saw" another if its replica had applied that one before.
 *
 * A failing check returns a clause that continues "<value>, but …", in which "it" is the replica.
 */
import { equal, type Value } from "../../../sim/protocol.ts";
import { partsOf } from "../context.ts";
import { survivors, textOf } from "../elements.ts";
import { hasSeen } from "../type.ts";
import { orSet } from "../types/or-set.ts";
import { balanceOf } from "../types/pn-counter.ts";
import type { CrdtUpdate, Definition, SpecName } from "./definition.ts";
import { plainCopy } from "./plain-data.ts";
import type { Applied } from "./update.ts";
import { contrast, show, updateName } from "./words.ts";

type Check = (value: Value, visible: readonly Applied[]) => string | undefined;

const counter: Check = (value, visible) => {
  const sum = balanceOf(visible);
  const isWithinRounding = typeof value === "number" && Math.abs(value - sum) < 1e-9;
  if (value === sum || isWithinRounding) return undefined;
  return `the updates that it has applied add up to ${sum}`;
};

/** A register has the value of a write that no other write saw. */
const register: Check = (value, visible) => {
  if (visible.length === 0) return value === null ? undefined : "a register starts as null";

  const wroteValue = (write: { readonly value: Value }): boolean => equal(write.value, value);
  if (survivors(visible, "write", "write").some(wroteValue)) return undefined;

  const overwritten = visible.findLast(wroteValue);
  if (overwritten === undefined) return "it has applied no write of that value";
  const overwriter = visible.findLast((write) => hasSeen(write, overwritten))!;
  return `${updateName(overwriter)} saw ${updateName(overwritten)}, and must replace it`;
};

/** The set has each element with an add that no remove saw. */
const addWinsSet: Check = (value, visible) => {
  const expected = orSet.specify(visible) as readonly Value[];
  if (equal(value, expected)) return undefined;
  const shouldBe = `it should be ${show(expected)}`;
  if (!Array.isArray(value)) return shouldBe;

  const updatesOf = (element: Value): Applied[] => visible.filter((update) => equal(update.value, element));
  const extra: Value | undefined = value.find((element) => !contains(expected, element));
  if (extra !== undefined) {
    const wasAdded = updatesOf(extra).some(({ f }) => f === "add");
    if (wasAdded) return `${shouldBe}: a remove saw every add(${show(extra)})`;
    return `${shouldBe}: it has applied no add(${show(extra)})`;
  }

  const missing = expected.find((element) => !contains(value, element));
  if (missing === undefined) return `${shouldBe}: a set has each element once`;
  const [survivingAdd] = survivors(updatesOf(missing), "add", "remove");
  return `${shouldBe}: no remove saw ${updateName(survivingAdd as Applied)}`;
};

const contains = (elements: readonly Value[], wanted: Value): boolean =>
  elements.some((element) => equal(element, wanted));

/** How often each value occurs, by its text. */
function countsOf(values: readonly Value[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const text of values.map(textOf)) counts.set(text, (counts.get(text) ?? 0) + 1);
  return counts;
}

/** How often the update with this name was called with each value. */
const argumentCounts = (updates: readonly Applied[], name: string): Map<string, number> =>
  countsOf(updates.filter(({ f }) => f === name).map(({ value }) => value));

/** Elements are identified by their values, so only those that were inserted once have a known position. */
export function positionsIn(elements: readonly Value[], updates: readonly Applied[]): Map<string, number> {
  const insertCounts = argumentCounts(updates, "insert");
  const positions = new Map<string, number>();
  for (const [index, element] of elements.entries()) {
    const text = textOf(element);
    if (insertCounts.get(text) === 1) positions.set(text, index);
  }
  return positions;
}

/** A list has the elements that were inserted and not deleted, each between the neighbours that it was inserted at. */
const list: Check = (value, visible) => {
  if (!Array.isArray(value)) return "the value of a list must be an array";
  return wrongElements(value, visible) ?? wrongNeighbours(value, visible);
};

function wrongElements(elements: readonly Value[], visible: readonly Applied[]): string | undefined {
  const presentCounts = countsOf(elements);
  const insertCounts = argumentCounts(visible, "insert");
  const deleteCounts = argumentCounts(visible, "delete");

  for (const text of presentCounts.keys()) {
    if (!insertCounts.has(text)) return `it has applied no insert(${text})`;
  }

  // Concurrent deletes may remove the same element, so the right count is a range.
  for (const [text, inserts] of insertCounts) {
    const count = presentCounts.get(text) ?? 0;
    const deletes = deleteCounts.get(text) ?? 0;
    if (count < inserts - deletes) return `${text} was inserted and not deleted`;
    if (count > inserts) return `${text} appears more often than it was inserted`;
    if (count === inserts && deletes > 0) return `${text} was deleted`;
  }
  return undefined;
}

function wrongNeighbours(elements: readonly Value[], visible: readonly Applied[]): string | undefined {
  const positions = positionsIn(elements, visible);
  // False if either element has no position, because a comparison with undefined is false.
  const isBefore = (a: Value, b: Value): boolean => positions.get(textOf(a))! < positions.get(textOf(b))!;

  for (const insert of visible) {
    const [left = [], right = []] = insert.between ?? [];
    const isTooEarly = left.some((neighbour) => isBefore(insert.value, neighbour));
    if (isTooEarly) return `${updateName(insert)} belongs after ${show(left[0])}`;
    const isTooLate = right.some((neighbour) => isBefore(neighbour, insert.value));
    if (isTooLate) return `${updateName(insert)} belongs before ${show(right[0])}`;
  }
  return undefined;
}

const checks: { readonly [Name in SpecName]: Check } = { counter, register, "add-wins-set": addWinsSet, list };

/** The updates as a user's `spec` receives them, in a causal order that does not depend on timing. */
function forUser(visible: readonly Applied[]): CrdtUpdate[] {
  // An update has seen more updates than any that it saw, so sorting by that number respects causality.
  const ranked = visible.map((update) => {
    const seenCount = Object.values(update.saw).reduce((sum, nth) => sum + nth, 0);
    return { update, seenCount };
  });
  ranked.sort((a, b) => a.seenCount - b.seenCount || (a.update.replica < b.update.replica ? -1 : 1));
  return ranked.map(({ update }) => publicUpdate(update));
}

function publicUpdate({ f, value, replica, dot, time, index, choices, saw }: Applied): CrdtUpdate {
  return {
    f,
    value,
    node: replica,
    tag: dot,
    now: time,
    index: index ?? undefined,
    choices,
    saw: (other) => {
      const [, nth] = partsOf(other.tag);
      return nth <= (saw[other.node] ?? 0);
    },
  };
}

/** Describes a wrong value, as in `[1], but it should be []: …`. Returns undefined if the specification allows it. */
export function specViolation({ spec }: Definition, value: Value, visible: readonly Applied[]): string | undefined {
  if (typeof spec !== "function") {
    const problem = spec && checks[spec](value, visible);
    return problem && `${show(value)}, but ${problem}`;
  }

  const expected = plainCopy(spec(forUser(visible)), "spec");
  if (equal(value, expected)) return undefined;
  const [actualText, expectedText] = contrast(value, expected);
  return `${actualText}, but \`spec\` returns ${expectedText}`;
}
