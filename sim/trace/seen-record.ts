/**
 * Finds out quickly which entries of a record have changed. A node may show a record, such as `matchIndex: { n1: 4,
 * n2: 7 }`, and tracker.ts must compare it with its last value after every handler.
 *
 * A `SeenRecord` keeps the keys and values that it last saw in two arrays, in the record's own order. Walking along
 * them is much faster than looking each key up. That works while entries only change or are appended. If a key is
 * removed or moves, `follow` says so, and the caller must build a new `SeenRecord`.
 *
 * V8 may store a record that has many keys, or gains them one by one, as a hash table, which is slow to spread and to
 * iterate. Several branches below only avoid that cost.
 */
import { same } from "./change.ts";
import { setField } from "./value.ts";

type PlainRecord = { readonly [key: string]: unknown };

/** With more keys a record may be a hash table. */
const MAX_SMALL_SIZE = 32;

/** A key is not where it was. */
const OUT_OF_STEP = -1;

export class SeenRecord {
  readonly #keys: string[];
  readonly #values: unknown[];
  /** Whether keys have come or gone one by one, so that the record may be a hash table. */
  #hasGrown: boolean;
  /** Whether the last record had a key with the value undefined. Such a key counts as absent. */
  #hasUndefined = false;
  /** Its first `#changedCount` entries are the indexes of the keys that were set in the last change. It is reused. */
  #changedIndexes: number[] = [];
  #changedCount = 0;
  /** How many changes the current call of `follow` has found. */
  #changesFound = 0;
  /** The last record, if it was large and frozen. The same object then needs no comparison. */
  #lastFrozen: PlainRecord | undefined = undefined;

  constructor(keys: string[], values: unknown[], hasGrown: boolean) {
    this.#keys = keys;
    this.#values = values;
    this.#hasGrown = hasGrown;
  }

  get size(): number {
    return this.#keys.length;
  }

  /** Whether `{ ...record }` is a correct and quick way to copy the record. */
  get canSpread(): boolean {
    const mayBeHashTable = this.size > MAX_SMALL_SIZE && this.#hasGrown;
    return !this.#hasUndefined && !mayBeHashTable;
  }

  /** False until {@link follow} has seen a change. */
  get hasChanged(): boolean {
    return this.#changedCount > 0;
  }

  /**
   * Updates the arrays to the record's present contents, and returns the number of entries that changed or were added.
   * Returns -1 if keys were removed or have moved. This object is of no more use then.
   */
  follow(record: PlainRecord): number {
    if (record === this.#lastFrozen) return 0;

    this.#hasUndefined = false;
    this.#changesFound = 0;
    const entriesMatched = this.#hasGrown ? this.#scanHashTable(record) : this.#scan(record);
    if (this.#changesFound > 0) this.#changedCount = this.#changesFound;

    const isInStep = entriesMatched === this.size;
    const canSkipNextTime = isInStep && this.size > MAX_SMALL_SIZE && Object.isFrozen(record);
    this.#lastFrozen = canSkipNextTime ? record : undefined;
    return isInStep ? this.#changesFound : OUT_OF_STEP;
  }

  /** The entries that were set in the last change. */
  lastSet(): PlainRecord {
    const entries: { [key: string]: unknown } = {};
    for (let at = 0; at < this.#changedCount; at += 1) {
      const index = this.#changedIndexes[at] as number;
      setField(entries, this.#keys[index] as string, this.#values[index]);
    }
    return entries;
  }

  copy(): SeenRecord {
    const copy = new SeenRecord(this.#keys.slice(), this.#values.slice(), this.#hasGrown);
    copy.#changedIndexes = this.#changedIndexes.slice();
    copy.#changedCount = this.#changedCount;
    return copy;
  }

  /** Returns the number of entries that it matched, or `OUT_OF_STEP`. */
  #scan(record: PlainRecord): number {
    const keys = this.#keys;
    const values = this.#values;
    let index = 0;
    for (const key in record) {
      const value = record[key];
      const old = index < keys.length && keys[index] === key ? values[index] : undefined;

      // Such a record often has a number for each node, so numbers that have not changed take a shortcut.
      const isSameNumber = typeof value === "number" && typeof old === "number" && value === old;
      index = isSameNumber ? index + 1 : this.#updateEntry(index, key, value);
      if (index === OUT_OF_STEP) break;
    }
    return index;
  }

  /** A `for … in` that has once met a hash table stays slow for all records, so those have their own loop. */
  #scanHashTable(record: PlainRecord): number {
    let index = 0;
    for (const key of Object.keys(record)) index = this.#updateEntry(index, key, record[key]);
    return index;
  }

  /** Compares one entry with that at `index`, and stores it if it differs. Returns the next index, or `OUT_OF_STEP`. */
  #updateEntry(index: number, key: string, value: unknown): number {
    if (value === undefined) {
      this.#hasUndefined = true;
      return index;
    }
    if (index === OUT_OF_STEP) return OUT_OF_STEP;

    if (index === this.size) this.#appendKey(key);
    else if (this.#keys[index] !== key) return OUT_OF_STEP;

    const old = this.#values[index];
    if (!isIdentical(old, value) && !same(old, value)) {
      this.#values[index] = value;
      this.#changedIndexes[this.#changesFound] = index;
      this.#changesFound += 1;
    }
    return index + 1;
  }

  #appendKey(key: string): void {
    this.#keys.push(key);
    this.#values.push(undefined);
    this.#hasGrown = true;
  }
}

/** `a === b`, with one comparison for each type. One that meets several types is compiled to a call, which is slower. */
export function isIdentical(a: unknown, b: unknown): boolean {
  if (typeof b === "number") return typeof a === "number" && a === b;
  if (typeof b === "string") return typeof a === "string" && a === b;
  if (typeof b === "object") return typeof a === "object" && a === b;
  return a === b;
}
