/** Decides whether two figures differ by more than another seed would change them. */

/**
 * - `share`: so many of all operations, such as the failed ones.
 * - `ratio`: a share whose total is not known.
 * - `count`: random events without a total, such as lost writes.
 * - `typical`: a figure of many operations, such as their median latency.
 * - `range`: the least and the most of a figure that each run has once, such as its longest outage.
 *
 * A difference of at most `resolution` cannot be measured.
 */
export type Comparable =
  | { readonly type: "share"; readonly count: number; readonly of: number }
  | { readonly type: "ratio" | "count" | "typical"; readonly value: number }
  | { readonly type: "range"; readonly least: number; readonly most: number; readonly resolution?: number };

/** Two shares must differ by this many standard errors. */
const SHARE_ERRORS = 3;
/** Two ratios must differ by one percentage point. */
const LEAST_POINTS = 0.01;
/** Two counts must differ by this many standard deviations of a Poisson count, unless the smaller is 0. */
const COUNT_DEVIATIONS = 2;
/** A typical figure must be at most this share of the other. */
const TYPICALLY_LESS = 0.8;
/** A smaller range counts if it ends at this share of the other, and they do not overlap. */
const CLEARLY_LESS = 0.7;
/** They may overlap at this share, because a fault may do harm with only some seeds. */
const FAR_LESS = 0.3;
/** One seed shows no spread, and a random election timeout alone varies by a factor of two. */
const LESS_IN_ONE_RUN = 0.55;

export const inOneRun = (value: number): Comparable => ({ type: "range", least: value, most: value });

/** -1 if the first is clearly smaller, 1 if it is clearly greater, and otherwise 0. Both must have one type. */
export function compareFigures(a: Comparable, b: Comparable): number {
  return Number(isLess(b, a)) - Number(isLess(a, b));
}

function isLess(a: Comparable, b: Comparable): boolean {
  if (a.type === "share" && b.type === "share") {
    // A two-proportion z-test.
    const pooled = (a.count + b.count) / (a.of + b.of);
    return b.count / b.of - a.count / a.of > SHARE_ERRORS * Math.sqrt(pooled * (1 - pooled) * (1 / a.of + 1 / b.of));
  }
  if (a.type === "range" && b.type === "range") {
    const share = a.least === a.most && b.least === b.most ? LESS_IN_ONE_RUN : CLEARLY_LESS;
    const resolution = Math.max(a.resolution ?? 0, b.resolution ?? 0);
    return a.most <= (a.most < b.least ? share : FAR_LESS) * b.most && b.most - a.most > resolution;
  }
  if (a.type === "ratio" && b.type === "ratio") return b.value - a.value >= LEAST_POINTS;
  if (a.type === "count" && b.type === "count") {
    return b.value - a.value > (a.value === 0 ? 0 : COUNT_DEVIATIONS * Math.sqrt(a.value + b.value));
  }
  if (a.type === "typical" && b.type === "typical") return a.value < b.value && a.value <= TYPICALLY_LESS * b.value;
  throw new TypeError(`cannot compare a ${a.type} with a ${b.type}`);
}
