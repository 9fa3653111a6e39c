/** Matches the faults or operations of a candidate with those of the scenario before it. */
import { ms } from "../../../kernel/time.ts";
import type { Fields } from "../data.ts";

/** A time may be rounded to 10 ms, and so move by half of that. */
export const ROUNDING_NS = ms(5);

/**
 * The items that are no part of an earlier item. Each earlier item accounts for one, unless it `isSeries`.
 *
 * Passes keep the identity of the items that they leave alone, so most need no comparison.
 */
export function* unmatched(
  items: readonly Fields[],
  earlierItems: readonly Fields[],
  isPart: (item: Fields, earlier: Fields) => boolean,
  isSeries: (earlier: Fields) => boolean = () => false,
): Generator<Fields> {
  const unused = new Set(earlierItems);
  const changed = items.filter((item) => !unused.delete(item));

  for (const item of changed) {
    const source = firstWhere(unused, (earlier) => isPart(item, earlier));
    if (source === undefined) yield item;
    else if (!isSeries(source)) unused.delete(source);
  }
}

function firstWhere(items: Iterable<Fields>, matches: (item: Fields) => boolean): Fields | undefined {
  for (const item of items) {
    if (matches(item)) return item;
  }
  return undefined;
}
