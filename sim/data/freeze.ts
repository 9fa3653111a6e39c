import { Immutable } from "./immutable.ts";
import { listingOf } from "./listing.ts";
import { originalOf } from "./readable/original.ts";

/** A value is frozen after its contents, so a cycle shows as endless nesting. */
const MAX_DEPTH = 1_000;

/**
 * Freezes plain data all the way down; what is frozen already is taken to be so below. A TypeError names what is not
 * plain data: a function, a Map, an object with a class.
 */
export function freeze<T>(value: T, path: string | number = "it", depth = 0): T {
  if (typeof value !== "object" || value === null) {
    if (typeof value === "function" || typeof value === "symbol" || typeof value === "bigint") throw notPlain(path, `a ${typeof value}`);
    return value;
  }
  if (Array.isArray(value)) return freezeList(value, path, depth);
  const prototype: unknown = value.constructor === Object ? Object.prototype : Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null && !(value instanceof Immutable)) {
    throw notPlain(path, `a ${(prototype as { constructor?: { name?: string } }).constructor?.name ?? "class instance"}`);
  }
  if (prototype !== Object.prototype && originalOf(value) !== value) return value;
  if (listingOf(value) !== undefined) return value;
  // To ask whether something is frozen costs as much as to freeze it, and most messages hold nothing but scalars.
  for (const key in value) if (isWorthALook(value[key])) return freezeNested(value, path, depth);
  return Object.freeze(value);
}

/** Freezing changes a record's shape: done in the middle of a `for … in`, it would slow that loop down for good. */
function freezeNested<T extends object>(record: T, path: string | number, depth: number): T {
  if (Object.isFrozen(record)) return record;
  if (depth === MAX_DEPTH) throw notPlain(path, "circular");
  for (const key in record) {
    const item = record[key];
    if (isWorthALook(item)) freeze(item, key, depth + 1);
  }
  return Object.freeze(record);
}

function freezeList<T>(list: T, path: string | number, depth: number): T {
  if (Object.isFrozen(list) || list instanceof Immutable) return list;
  if (depth === MAX_DEPTH) throw notPlain(path, "circular");
  const items = list as readonly unknown[];
  for (let index = 0; index < items.length; index += 1) if (isWorthALook(items[index])) freeze(items[index], depth > 3 ? path : `an item of ${path}`, depth + 1);
  return Object.freeze(list);
}

/** False for the scalars, which is what most plain data is made of. */
function isWorthALook(item: unknown): boolean {
  return typeof item !== "number" && typeof item !== "string" && typeof item !== "boolean" && item !== null;
}

function notPlain(path: string | number, what: string): TypeError {
  return new TypeError(`messages, replies, event fields and state must be plain data, but ${path} is ${what}`);
}
