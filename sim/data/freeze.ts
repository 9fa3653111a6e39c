import { Immutable } from "./immutable.ts";

/**
 * Freezes plain data all the way down; what is frozen already is taken to be so below. A TypeError names what is not
 * plain data: a function, a Map, an object with a class.
 */
export function freeze<T>(value: T, path = "it"): T {
  if (typeof value !== "object" || value === null) {
    if (typeof value === "function" || typeof value === "symbol" || typeof value === "bigint") throw notPlain(path, `a ${typeof value}`);
    return value;
  }
  if (Array.isArray(value)) return freezeList(value, path);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null && !(value instanceof Immutable)) {
    throw notPlain(path, `a ${(prototype as { constructor?: { name?: string } }).constructor?.name ?? "class instance"}`);
  }
  // To ask whether something is frozen costs as much as to freeze it, and most messages hold nothing but scalars.
  let isFrozen = false;
  for (const key in value) {
    const item = value[key];
    if (!isWorthALook(item)) continue;
    if (!isFrozen && Object.isFrozen(value)) return value;
    if (!isFrozen) Object.freeze(value);
    isFrozen = true;
    freeze(item, key);
  }
  return isFrozen ? value : Object.freeze(value);
}

function freezeList<T>(list: T, path: string): T {
  if (Object.isFrozen(list)) return list;
  Object.freeze(list);
  const items = list as readonly unknown[];
  for (let index = 0; index < items.length; index += 1) if (isWorthALook(items[index])) freeze(items[index], `an item of ${path}`);
  return list;
}

/** False for the scalars, which is what most plain data is made of. */
function isWorthALook(item: unknown): boolean {
  return typeof item !== "number" && typeof item !== "string" && typeof item !== "boolean" && item !== null;
}

function notPlain(path: string, what: string): TypeError {
  return new TypeError(`what is sent, replied, emitted or kept must be plain data, and ${path} is ${what}`);
}
