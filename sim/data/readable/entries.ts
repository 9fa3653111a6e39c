/** Reads a log, a sorted map, an array or a record in the same way. */
import { Immutable } from "../immutable.ts";
import { Log } from "../log.ts";
import { SortedMap } from "../sorted-map.ts";
import { isObject } from "./original.ts";

export type Key = string | number;

/** The key as a number: 12 for "12", since property names are strings. Undefined for "012" or "length". */
export function asNumber(key: Key): number | undefined {
  const number = Number(key);
  return Number.isFinite(number) && (number === key || String(number) === key) ? number : undefined;
}

export function entryOf(container: object, key: Key): unknown {
  if (container instanceof Log) {
    const position = asNumber(key);
    // As in an array, `log[-1]` is undefined.
    return Number.isInteger(position) && position! >= 0 ? container.at(position!) : undefined;
  }
  if (!(container instanceof SortedMap)) return Object.hasOwn(container, key) ? Reflect.get(container, key) : undefined;
  const mapKey = container.hasNumericKeys ? asNumber(key) : String(key);
  return mapKey === undefined ? undefined : container.get(mapKey);
}

export function keysOf(container: object): string[] {
  if (container instanceof Log) return container.slice().map((_, index) => String(container.base + index));
  return container instanceof SortedMap ? Array.from(container.keys(), String) : Object.keys(container);
}

export function isEmpty(container: object): boolean {
  if (container instanceof Log) return container.length === container.base;
  return (container instanceof SortedMap ? container.size : Object.keys(container).length) === 0;
}

/** The keys whose values are not identical in an earlier version, including those that are gone. */
export function changedKeys(now: object, before: unknown): string[] {
  if (now instanceof SortedMap && before instanceof SortedMap) return now.changes(before).map(({ key }) => String(key));
  if (now instanceof Log && before instanceof Log) {
    const from = now.changedFrom(before);
    return Array.from({ length: Math.max(now.length, before.length) - from }, (_, index) => String(from + index));
  }
  if (!isObject(before)) return keysOf(now);
  const keys = new Set([...keysOf(now), ...keysOf(before)]);
  return [...keys].filter((key) => !Object.is(entryOf(now, key), entryOf(before, key)));
}

/** Whether it is a log or a sorted map, or contains one. */
export function hasCollection(value: object): boolean {
  if (value instanceof Immutable) return true;
  return Object.values(value).some((item) => isObject(item) && hasCollection(item));
}
