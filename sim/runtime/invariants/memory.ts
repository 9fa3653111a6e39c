/** An invariant's memory is a graph: two references to one mutable object must stay one object in a copy. */
import { setField } from "../../data/copy.ts";
import { Immutable } from "../../data/immutable.ts";

type Fields = Record<string, unknown>;

export const isMutable = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !(value instanceof Immutable) && !Object.isFrozen(value);

/** Copies the mutable objects, except those for which `shared` returns one. `leaf` replaces everything else. */
export function copyMemory(
  memory: unknown,
  leaf = (value: unknown): unknown => value,
  shared?: (value: object) => object | undefined,
): unknown {
  const copies = new Map<object, object>();
  const copyOf = (value: unknown): unknown => {
    if (!isMutable(value)) return leaf(value);
    const known = copies.get(value) ?? (value === memory ? undefined : shared?.(value));
    if (known !== undefined) return known;

    const copy = emptyLike(value);
    copies.set(value, copy);
    if (Array.isArray(value)) {
      for (const item of value) (copy as unknown[]).push(copyOf(item));
    } else if (copy instanceof Set) {
      for (const item of value as Set<unknown>) copy.add(copyOf(item));
    } else if (copy instanceof Map) {
      for (const [key, item] of value as Map<unknown, unknown>) copy.set(copyOf(key), copyOf(item));
    } else {
      for (const field of Object.keys(value)) setField(copy as Fields, field, copyOf((value as Fields)[field]));
    }
    return copy;
  };
  return copyOf(memory);
}

function emptyLike(value: object): object {
  if (Array.isArray(value)) return [];
  if (value instanceof Map) return new Map();
  return value instanceof Set ? new Set() : {};
}
