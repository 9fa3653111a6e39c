/** Sums and extremes of lists. Unlike `Math.max(...values)`, these take lists of any length. */

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);

export const sumBy = <Item>(items: readonly Item[], valueOf: (item: Item) => number): number =>
  items.reduce((total, item) => total + valueOf(item), 0);

/** The largest of the items' values, and at least `floor`. */
export const maxOf = <Item>(items: readonly Item[], valueOf: (item: Item) => number, floor = -Infinity): number =>
  items.reduce((largest, item) => Math.max(largest, valueOf(item)), floor);

/** The smallest of the items' values, and at most `ceiling`. */
export const minOf = <Item>(items: readonly Item[], valueOf: (item: Item) => number, ceiling = Infinity): number =>
  items.reduce((smallest, item) => Math.min(smallest, valueOf(item)), ceiling);
