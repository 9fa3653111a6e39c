/**
 * Undoes an evaluation's changes to an invariant's memory, which is the mutable state that it keeps between calls. The
 * constructor saves the contents of every mutable object in it, and `restore` puts them back into the same objects.
 */
import { setField } from "../../data/copy.ts";
import { isObject, originalOf } from "../../data/readable/original.ts";
import { isMutable } from "./memory.ts";

type Entries = readonly (readonly [any, unknown])[];

export class Checkpoint {
  /** The memory may hold proxies of nodes' states. These are the objects behind them, which are not saved. */
  readonly remembered = new Set<object>();
  /** The number of values that were saved. */
  size = 0;
  readonly #contents = new Map<object, Entries>();

  constructor(memory: unknown) {
    const pending = [memory];
    while (pending.length > 0) {
      const value = pending.pop();
      if (!isObject(value) || this.#contents.has(value)) continue;
      if (originalOf(value) !== value) this.remembered.add(originalOf(value));
      else if (isMutable(value)) {
        const entries = value instanceof Map || value instanceof Set ? [...value.entries()] : fieldsOf(value);
        this.#contents.set(value, entries);
        this.size += entries.length;
        for (const entry of entries) pending.push(...entry);
      }
    }
  }

  /** `convert` may replace each saved value, and each key of a Map, on its way back. */
  restore(convert = (value: unknown): unknown => value): void {
    for (const [container, entries] of this.#contents) {
      if (Object.isFrozen(container)) continue;
      if (Object.isExtensible(container)) clear(container);
      for (const [key, value] of entries) {
        if (container instanceof Map) container.set(convert(key), convert(value));
        else if (container instanceof Set) container.add(convert(value));
        else setField(container as Record<string, unknown>, key, convert(value));
      }
    }
  }
}

/** Getters and read-only fields are left alone. An array may be longer than its entries. */
function fieldsOf(record: object): Entries {
  const keys = Array.isArray(record) ? [...Object.keys(record), "length"] : Object.keys(record);
  return keys
    .filter((key) => Object.getOwnPropertyDescriptor(record, key)?.writable)
    .map((key) => [key, Reflect.get(record, key)]);
}

function clear(container: object): void {
  if (container instanceof Map || container instanceof Set) container.clear();
  else for (const [key] of fieldsOf(container)) Reflect.deleteProperty(container, key);
}
