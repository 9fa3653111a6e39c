/**
 * Turns a value into one that a broken protocol might have: another value that the field had in a run, a nearby number,
 * or a collection with altered, missing or extra entries. It keeps the names of fields, and never makes up a plausible
 * string, because a comparison with a role that does not exist must stay false.
 */
import { Log } from "../../data/log.ts";
import { entryOf, keysOf } from "../../data/readable/entries.ts";
import { isObject } from "../../data/readable/original.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import type { Stream } from "../../kernel/stream.ts";
import type { ValuePool } from "./value-pool.ts";

type Entry = readonly [key: string, value: unknown];

/** Equal to nothing that a protocol or a check spells out. */
const UNUSED_TEXT = "~";
/** A collection sometimes grows to this size, to exceed a limit. */
const OVERSIZED = 1_100;
/** Damage to "all" entries reaches the last so many. */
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
  // Unlike undefined or NaN, null is `>=` itself, so a value that is compared with itself still passes.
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

  const isRecord = !Array.isArray(container) && isPlain(container);
  const hasFixedKeys = isRecord && !pool.hasVaryingKeys && !/\d/.test(key);
  // 0 alters one entry, 1 alters the last ones, 2 removes one, 3 truncates, 4 reverses, and 5 adds copies.
  const choice = random.below(hasFixedKeys ? 2 : 6);
  if (choice === 0) return entries.with(position, altered(entries[position]!));
  if (choice === 1) return entries.map((entry, nth) => (nth >= entries.length - MOST_DAMAGED ? altered(entry) : entry));
  if (choice === 2) return entries.toSpliced(position, 1);
  if (choice === 3) return entries.slice(0, position);
  if (choice === 4) return entries.toReversed();

  const oversizes = random.below(10) === 0 && entries.length < OVERSIZED;
  const copies = Array.from({ length: oversizes ? OVERSIZED : 1 }, (_, nth): Entry => [freshKey(key, nth), value]);
  return [...entries, ...copies];
}

const isPlain = (container: object): boolean => !(container instanceof Log || container instanceof SortedMap);

const freshKey = (key: string, nth: number): string =>
  Number.isNaN(Number(key)) ? `${key}${UNUSED_TEXT}${nth}` : String(Number(key) + nth + 1);

/** A container of the same type with these entries. */
function rebuilt(container: object, entries: readonly Entry[]): object {
  const values = entries.map(([, value]) => value);
  if (Array.isArray(container)) return values;
  if (container instanceof Log) return Log.of([...Array<unknown>(container.base), ...values]).compact(container.base);
  if (!(container instanceof SortedMap)) return Object.fromEntries(entries);
  return SortedMap.of(entries.map(([key, value]) => [container.hasNumericKeys ? Number(key) : key, value] as const));
}
