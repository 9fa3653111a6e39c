/**
 * Corrupts a value in a node's state, to test whether an invariant can fail at all. The result is a value that a broken
 * protocol might have: another value that the field had in a run, a nearby number, or a collection with altered,
 * missing or extra entries.
 *
 * Field names are kept, and an invented string always contains "~". So an invariant that compares a role with the
 * misspelt "Leader" never finds a match, just as in a real run.
 */
import { Log } from "../../data/log.ts";
import { entryOf, keysOf } from "../../data/readable/entries.ts";
import { isObject } from "../../data/readable/original.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import type { Stream } from "../../kernel/stream.ts";
import type { ValuePool } from "./value-pool.ts";

type Entry = readonly [key: string, value: unknown];

/** Marks an invented string, so that it does not equal a string literal in a protocol or a check. */
const UNUSED_TEXT = "~";
/** A collection sometimes grows to this size, to exceed a limit. */
const OVERSIZED = 1_100;
/** When many entries of a collection are altered at once, only this many at its end are. */
const MOST_DAMAGED = 50;

export const pick = <Item>(items: readonly Item[], random: Stream): Item => items[random.below(items.length)]!;

/** Returns a damaged version of `value`. `pool` has the values that the same field had in the recorded runs. */
export function damaged(value: unknown, pool: ValuePool, random: Stream): unknown {
  const recorded = [...pool.scalars, ...pool.objects];
  if (recorded.length > 0) {
    // A missing value is always replaced, a string 3 times in 4, and anything else half of the time.
    const odds = typeof value === "string" ? 4 : 2;
    if (value == null || random.below(odds) > 0) return pick(recorded, random);
  }

  // The invariant tests whether this missing field exists, so make it exist.
  if (value === undefined && pool.isTested) return UNUSED_TEXT;
  // Sometimes replace a scalar with null. `null >= null` is true, unlike the same with undefined or NaN, so a check
  // such as `term >= term`, which can never fail in a real run, does not fail here either.
  const isScalar = !isObject(value) && value !== undefined;
  if (isScalar && random.below(10) === 0) return null;

  if (typeof value === "boolean") return !value;
  if (typeof value === "string") return value + UNUSED_TEXT;
  if (typeof value === "number") {
    return pick([value + 1, value - 1, value + 0.5, 0, -1, 2 * value + 10, 1_000 * (Math.abs(value) + 1)], random);
  }
  return isObject(value) ? rebuilt(value, damagedEntries(value, pool, random)) : value;
}

/** Alters one entry or the last ones. Unless the keys are fixed, it may also remove, reverse or add entries. */
function damagedEntries(container: object, pool: ValuePool, random: Stream): Entry[] {
  const entries = keysOf(container).map((key): Entry => [key, entryOf(container, key)]);
  if (entries.length === 0) return entries;

  // The first and the last entry are chosen more often than the others.
  const position = pick([0, entries.length - 1, random.below(entries.length), random.below(entries.length)], random);
  const [key, value] = entries[position]!;
  const altered = ([name, inner]: Entry): Entry => [name, damaged(inner, pool.inner(container, name), random)];

  // A record such as `{ term, role }` has fixed keys. One keyed by names such as `n1` is treated as a map.
  const isRecord = !Array.isArray(container) && isPlain(container);
  const hasFixedKeys = isRecord && !pool.hasVaryingKeys && !/\d/.test(key);
  // 0 alters one entry, 1 alters the last ones, 2 removes one, 3 truncates, 4 reverses, and 5 adds copies.
  const choice = random.below(hasFixedKeys ? 2 : 6);
  if (choice === 0) return entries.with(position, altered(entries[position]!));
  if (choice === 1) return entries.map((entry, nth) => (nth >= entries.length - MOST_DAMAGED ? altered(entry) : entry));
  if (choice === 2) return entries.toSpliced(position, 1);
  if (choice === 3) return entries.slice(0, position);
  if (choice === 4) return entries.toReversed();

  const growsOversized = random.below(10) === 0 && entries.length < OVERSIZED;
  const copies = Array.from({ length: growsOversized ? OVERSIZED : 1 }, (_, nth): Entry => [freshKey(key, nth), value]);
  return [...entries, ...copies];
}

const isPlain = (container: object): boolean => !(container instanceof Log || container instanceof SortedMap);

/** A key for the `nth` added copy, from 0: "7" gives "8", and "n1" gives "n1~0". */
const freshKey = (key: string, nth: number): string =>
  Number.isNaN(Number(key)) ? `${key}${UNUSED_TEXT}${nth}` : String(Number(key) + nth + 1);

/** A container of the same type with these entries. */
function rebuilt(container: object, entries: readonly Entry[]): object {
  const values = entries.map(([, value]) => value);
  if (Array.isArray(container)) return values;
  // The entries below `base` were compacted away. Pad the log and compact it again, so that the indexes stay.
  if (container instanceof Log) return Log.of([...Array<unknown>(container.base), ...values]).compact(container.base);
  if (!(container instanceof SortedMap)) return Object.fromEntries(entries);
  return SortedMap.of(entries.map(([key, value]) => [container.hasNumericKeys ? Number(key) : key, value] as const));
}
