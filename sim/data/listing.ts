/**
 * The listing of a large, frozen record or array: its keys and values as plain arrays. V8 keeps a large record as a
 * hash table, and sorts its keys for each enumeration. Freezing, comparing, measuring and encoding read the listing
 * instead.
 *
 * Only `growing.ts` makes listings, and it freezes the record and its contents at once, so none can become stale.
 */
export interface Listing {
  /** A record's keys, in the record's order. Empty for an array. */
  readonly keys: readonly string[];
  /** The leading keys that are array indexes, as numbers. */
  readonly indexes: readonly number[];
  /** None of them is undefined. */
  readonly values: readonly unknown[];
  /** The encoded size of the values, once it has been measured. */
  size: ValuesSize | undefined;
}

/** A size, which is that of an earlier version as long as `added` or `dropped` has a value. */
export interface ValuesSize {
  readonly bytes: number;
  readonly added: readonly unknown[];
  readonly dropped: readonly unknown[];
}

/** Undefined until the first listing, so that the runs of other protocols skip the lookup. */
let listings: WeakMap<object, Listing> | undefined;

export const listingOf = (value: object): Listing | undefined => listings?.get(value);

/** Freezes a record or array whose contents are frozen, and remembers its listing. */
export function freezeListed<Listed extends object>(value: Listed, listing: Listing): Listed {
  listings ??= new WeakMap();
  listings.set(value, listing);
  return Object.freeze(value);
}
