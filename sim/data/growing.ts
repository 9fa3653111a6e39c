/**
 * Makes the next version of a large record or array, frozen and with a listing (see listing.ts). The listing is derived
 * from the previous version's, so a change costs one copy and no enumeration.
 */
import { countBelow } from "./count-below.ts";
import { freeze } from "./freeze.ts";
import { interned } from "./interned.ts";
import { freezeListed, type Listing, listingOf, type ValuesSize } from "./listing.ts";

export type Entries<Item> = { readonly [key: string]: Item };
export type Entry<Item> = readonly [key: string, value: Item];

const NONE: readonly never[] = [];

/** Like `Object.keys`, but the result may be shared. */
export const keysOf = (record: object): readonly string[] => listingOf(record)?.keys ?? Object.keys(record);

/** Like `Object.values`, but the result may be shared. */
export const valuesOf = <Item>(record: Entries<Item>): readonly Item[] =>
  (listingOf(record)?.values as readonly Item[] | undefined) ?? Object.values(record);

/** An array's items, for methods such as `slice`, which are slow on a frozen array. */
export const itemsOf = <Item>(list: readonly Item[]): readonly Item[] =>
  (listingOf(list)?.values as readonly Item[] | undefined) ?? list;

/** JavaScript puts such keys first in a record, in ascending order. The others follow in the order of insertion. */
const isArrayIndex = (key: string): boolean => /^(?:0|[1-9]\d{0,9})$/.test(key) && Number(key) < 2 ** 32 - 1;

/** The listing of a record's next version, while its entries change. */
class Draft {
  readonly keys: string[];
  readonly indexes: number[];
  readonly values: unknown[];
  readonly added: unknown[] = [];
  readonly dropped: unknown[] = [];

  constructor(record: Entries<unknown>) {
    const listing = listingOf(record);
    this.keys = listing?.keys.slice() ?? Object.keys(record);
    this.indexes = listing?.indexes.slice() ?? this.keys.filter(isArrayIndex).map(Number);
    this.values = listing?.values.slice() ?? this.keys.map((key) => freeze(record[key], key));
  }

  set(key: string, value: unknown): void {
    this.added.push(freeze(value, key));
    const position = this.#positionOf(key);
    if (this.keys[position] === key) {
      this.dropped.push(this.values[position]);
      this.values[position] = value;
      return;
    }

    const isIndex = isArrayIndex(key);
    this.keys.splice(position, 0, isIndex ? key : interned(key));
    this.values.splice(position, 0, value);
    if (isIndex) this.indexes.splice(position, 0, Number(key));
  }

  delete(key: string): void {
    const position = this.#positionOf(key);
    if (this.keys[position] !== key) return;

    this.dropped.push(this.values[position]);
    this.keys.splice(position, 1);
    this.values.splice(position, 1);
    if (isArrayIndex(key)) this.indexes.splice(position, 1);
  }

  /** Where the key is, or where it would be inserted. */
  #positionOf(key: string): number {
    if (isArrayIndex(key)) return countBelow(this.indexes, Number(key));
    const position = this.keys.indexOf(interned(key), this.indexes.length);
    return position < 0 ? this.keys.length : position;
  }

  toRecord(): Entries<unknown> {
    const { keys, indexes, values } = this;
    // A record without a prototype starts as a hash table. Otherwise V8 would make a hidden class for each name.
    const hasNames = keys.length > indexes.length;
    const record: Record<string, unknown> = hasNames ? Object.create(null) : {};
    for (let at = 0; at < indexes.length; at += 1) record[indexes[at]!] = values[at];
    for (let at = indexes.length; at < keys.length; at += 1) record[keys[at]!] = values[at];
    return Object.setPrototypeOf(record, Object.prototype) as Entries<unknown>;
  }
}

/** A frozen copy of the record, with these entries set and these keys deleted. Its keys are in a spread's order. */
export function frozenWithEntries<Item>(
  record: Entries<Item>,
  entries: readonly Entry<Item>[],
  deletedKeys: readonly string[],
): Entries<Item> {
  const draft = new Draft(record);
  for (const [key, value] of entries) draft.set(key, value);
  for (const key of deletedKeys) draft.delete(key);

  const next = draft.toRecord() as Entries<Item>;
  const { keys, indexes, values, added, dropped } = draft;
  // The encoding omits a field that is undefined, which a listing cannot express.
  if (values.includes(undefined)) return Object.freeze(next);
  return freezeListed(next, { keys, indexes, values, size: sizeAfter(listingOf(record), added, dropped) });
}

/** A frozen array of the list's first `kept` items, followed by `tail`. */
export function frozenWithTail<Item>(list: readonly Item[], kept: number, tail: readonly Item[]): readonly Item[] {
  const previous = listingOf(list);
  const items = itemsOf(list);
  const values = items.slice(0, kept).concat(tail);
  const unfrozen = previous === undefined ? values : tail;
  for (const item of unfrozen) freeze(item);

  const size = sizeAfter(previous, tail, items.slice(kept));
  return freezeListed(values.slice(), { keys: NONE, indexes: NONE, values, size });
}

/** The most values that a size may have yet to account for. Beyond that it is measured again, so they can be freed. */
const MAX_PENDING = 256;

function sizeAfter(
  previous: Listing | undefined,
  added: readonly unknown[],
  dropped: readonly unknown[],
): ValuesSize | undefined {
  const size = previous?.size;
  if (size === undefined || size.added.length + size.dropped.length > MAX_PENDING) return undefined;
  return { bytes: size.bytes, added: size.added.concat(added), dropped: size.dropped.concat(dropped) };
}
