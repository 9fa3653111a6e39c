/** Exact confidence intervals for shares of independent runs (Clopper and Pearson, Biometrika 26(4), 1934). */
import { TAIL, type Interval } from "./bootstrap.ts";
import { binomial } from "./rank.ts";

const BISECTIONS = 40;

/** Covers the true share at least 95% of the time, whatever that share is. */
export function shareInterval(successes: number, count: number): Interval {
  return [lowestShare(successes, count), 1 - lowestShare(count - successes, count)];
}

/** The share at which this many successes or more have the probability `TAIL`. */
function lowestShare(successes: number, count: number): number {
  let low = 0;
  let high = successes / count;
  for (let step = 0; step < BISECTIONS && high > 0; step += 1) {
    const middle = (low + high) / 2;
    const asMany = binomial(count, middle).subarray(successes);
    if (asMany.reduce((sum, probability) => sum + probability) < TAIL) low = middle;
    else high = middle;
  }
  return low;
}
