/** Structural equality of plain data. */
import { Immutable } from "./immutable.ts";
import { type Listing, listingOf } from "./listing.ts";
import { Log } from "./log.ts";
import { SortedMap } from "./sorted-map.ts";

/**
 * Compares scalars, arrays, records, logs and sorted maps by content. The order of a record's keys does not matter.
 * NaN equals NaN, and 0 equals -0.
 */
export function equal(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return Object.is(a, b);
  if (a instanceof Immutable || b instanceof Immutable) return equalImmutables(a, b);
  if (Array.isArray(a)) return Array.isArray(b) && equalArrays(a, b);
  return !Array.isArray(b) && equalRecords(a as Record<string, unknown>, b as Record<string, unknown>);
}

function equalArrays(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let index = 0; index < a.length; index++) if (!equal(a[index], b[index])) return false;
  return true;
}

function equalRecords(a: Record<string, unknown>, b: Record<string, unknown>): boolean {
  const listingOfA = listingOf(a);
  const listingOfB = listingOfA && listingOf(b);
  if (listingOfA !== undefined && listingOfB !== undefined) return equalListed(listingOfA, listingOfB, b);

  const keys = Object.keys(a);
  return keys.length === Object.keys(b).length && keys.every((key) => Object.hasOwn(b, key) && equal(a[key], b[key]));
}

/** Versions of a record have most entries at the same position, which saves looking them up. */
function equalListed({ keys, values }: Listing, other: Listing, otherRecord: Record<string, unknown>): boolean {
  if (keys.length !== other.keys.length) return false;
  return keys.every((key, at) => {
    if (key === other.keys[at]) return equal(values[at], other.values[at]);
    return Object.hasOwn(otherRecord, key) && equal(values[at], otherRecord[key]);
  });
}

/** Logs and maps of one run share most of their entries, so only the parts that differ by identity are compared. */
function equalImmutables(a: object, b: object): boolean {
  if (a instanceof SortedMap && b instanceof SortedMap) {
    return a.size === b.size && a.changes(b).every(({ before, after }) => equal(before, after));
  }
  if (!(a instanceof Log && b instanceof Log) || a.length !== b.length || a.base !== b.base) return false;
  for (let index = a.commonPrefix(b); index < a.length; index++) if (!equal(a.at(index), b.at(index))) return false;
  return true;
}
