/** Merges a Compose file into an earlier one, or a service into the one that it extends. Both are in long form. */
import { fieldsOf, type Fields } from "./values.ts";
import { isRecord } from "../../data/is-record.ts";

/** A later list replaces these. Other lists are appended. */
const REPLACED = new Set(["command", "entrypoint", "test"]);
const UNIQUE_BY_TARGET = new Set(["volumes", "secrets", "configs"]);

/** Merges maps recursively, and otherwise prefers `later`. `parent` is the key that the two maps are under. */
export function merged(base: Fields, later: Fields, parent = ""): Fields {
  const result = new Map(Object.entries(base));
  for (const [key, value] of Object.entries(later)) {
    const old = result.get(key);
    // Null keeps the earlier value, except for a command or a variable.
    const acceptsNull = REPLACED.has(key) || parent === "environment" || parent === "args";
    if (isRecord(old) && isRecord(value)) result.set(key, merged(old, value, key));
    else if (Array.isArray(old) && Array.isArray(value) && !REPLACED.has(key)) {
      result.set(key, unique([...old, ...value], key));
    } else if (value !== null || old === undefined || acceptsNull) result.set(key, value);
  }
  return Object.fromEntries(result);
}

/** A later item takes the place of an earlier one that it repeats. */
export function unique(items: readonly unknown[], key: string): unknown[] {
  const identity = (item: unknown): unknown =>
    UNIQUE_BY_TARGET.has(key) ? fieldsOf(item)["target"] : JSON.stringify(item);
  return [...new Map(items.map((item) => [identity(item), item])).values()];
}

/** `data` without what it has at the paths. */
export function without(data: Fields, paths: readonly (readonly string[])[]): Fields {
  return Object.fromEntries(
    Object.entries(data).flatMap(([key, value]) => {
      const below = paths.filter(([first]) => first === key).map((path) => path.slice(1));
      if (below.some((path) => path.length === 0)) return [];
      return [[key, isRecord(value) && below.length > 0 ? without(value, below) : value]];
    }),
  );
}
