/** The values that one field had in the recorded runs, and those of the fields and entries inside it. */
import { Log } from "../../data/log.ts";
import { getOrAdd } from "../../data/maps.ts";
import { changedKeys, entryOf } from "../../data/readable/entries.ts";
import { isObject } from "../../data/readable/original.ts";
import { SortedMap } from "../../data/sorted-map.ts";

const MOST_SCALARS = 64;
const MOST_OBJECTS = 64;
const DEEPEST = 6;
/** All entries of a list or a map share one pool. */
const ENTRIES = "[]";

const isCollection = (value: object): boolean =>
  Array.isArray(value) || value instanceof Log || value instanceof SortedMap;

export class ValuePool {
  readonly scalars = new Set<unknown>();
  readonly objects: object[] = [];
  /** Whether keys come and go, so that a record without one of them is plausible. */
  hasVaryingKeys = false;
  hasEntries = false;
  /** Whether any state had the field, even as undefined. */
  isPresent = false;
  /** Whether it ever changed on one node. */
  hasChanged = false;
  /** The invariant asks whether the field exists, so damage may add it although no run had it. */
  isTested = false;
  readonly #inner = new Map<string, ValuePool>();
  #seen = 0;

  /** Only what differs from `before` is searched. */
  add(value: unknown, before?: unknown, depth = 0): void {
    if (value === undefined || value === before) return;
    if (!isObject(value)) return void (this.scalars.size < MOST_SCALARS && this.scalars.add(value));
    this.objects[this.#seen++ % MOST_OBJECTS] = value;
    for (const key of depth < DEEPEST ? changedKeys(value, before) : []) {
      const now = entryOf(value, key);
      const earlier = isObject(before) ? entryOf(before, key) : undefined;
      this.hasEntries ||= now !== undefined;
      this.hasVaryingKeys ||= isObject(before) && (now === undefined || earlier === undefined);
      this.inner(value, key).add(now, earlier, depth + 1);
    }
  }

  /** Keys such as `k1` and `n2` are data, and not the names of fields. */
  inner(container: object, key: string): ValuePool {
    const name = isCollection(container) || /\d/.test(key) ? ENTRIES : key;
    return getOrAdd(this.#inner, name, () => new ValuePool());
  }
}
