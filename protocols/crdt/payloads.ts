/**
 * How a join or an effect makes the next version of a payload that grows. Each result is frozen, so that versions can
 * share what did not change. A large one is also listed (see sim/data/listing.ts).
 */
import { freeze, frozenWithEntries, frozenWithTail, keysOf, listingOf, valuesOf } from "../../sim/protocol/growing.ts";
import type { Entries, Entry } from "../../sim/protocol/growing.ts";

/** Up to this size, a listing costs more than it saves. */
const MAX_UNLISTED = 16;

/** The record with these entries set, and these keys deleted. A variant's payload may lack the record. */
export function withEntries<Item>(
  recordIfAny: Entries<Item> | null | undefined,
  entries: readonly Entry<Item>[],
  deleted: readonly string[] = [],
): Entries<Item> {
  const record = recordIfAny ?? {};
  const isUnchanged = entries.length === 0 && deleted.length === 0;
  if (isUnchanged && listingOf(record) !== undefined) return record;
  if (keysOf(record).length > MAX_UNLISTED) return frozenWithEntries(record, entries, deleted);

  const copy = { ...record, ...Object.fromEntries(entries) };
  for (const key of deleted) delete copy[key];
  return freeze(copy);
}

/** The list's first `kept` items, followed by `tail`. */
export function withTail<Item>(list: readonly Item[], kept: number, tail: readonly Item[]): readonly Item[] {
  if (list.length > MAX_UNLISTED) return frozenWithTail(list, kept, tail);
  return freeze([...list.slice(0, kept), ...tail]);
}

/**
 * The union of two records. `resolve` joins two values of a key that are not identical. By default, `b` wins. A delta
 * leaves out the records that it does not change, and a variant's may have null for them.
 */
export function union<Item>(
  a: Entries<Item> | null | undefined,
  b: Entries<Item> | null | undefined,
  resolve: (ours: Item, theirs: Item) => Item = (_, theirs) => theirs,
): Entries<Item> {
  const known = a ?? {};
  const changes: Entry<Item>[] = [];
  for (const [key, theirs] of entriesNotIn(known, b ?? {})) {
    const ours = known[key];
    const joined = ours === undefined ? theirs : resolve(ours, theirs);
    if (ours === undefined || joined !== ours) changes.push([key, joined]);
  }
  return withEntries(known, changes);
}

/** The entries of `record` for which `known` does not have the identical value. */
export function entriesNotIn<Item>(known: Entries<Item>, record: Entries<Item>): Entry<Item>[] {
  if (known === record) return [];
  const keys = keysOf(record);
  const values = valuesOf(record);
  const listing = listingOf(known);

  // Replicas have most entries in the same order, and comparing by position is much faster than a lookup.
  const missing: Entry<Item>[] = [];
  let position = 0;
  for (let at = 0; at < keys.length; at += 1) {
    const key = keys[at]!;
    if (listing?.keys[position + 1] === key) position += 1;
    const isAligned = listing?.keys[position] === key;
    const knownValue = isAligned ? listing.values[position] : known[key];

    if (knownValue !== undefined) position += 1;
    if (knownValue === undefined || knownValue !== values[at]) missing.push([key, values[at]!]);
  }
  return missing;
}
