/** Exact confidence intervals for shares of independent runs (Clopper and Pearson, Biometrika 26(4), 1934). */
import { TAIL, type Interval } from "./bootstrap.ts";
import { binomial } from "./rank.ts";

const BISECTIONS = 40;

/** Covers the true share at least 95% of the time, whatever that share is. */
export function shareInterval(successes: number, count: number, tail = TAIL): Interval {
  return [lowestShare(successes, count, tail), 1 - lowestShare(count - successes, count, tail)];
}

/**
 * For the difference of two shares over the same seeds. `gains` and `losses` count the pairs in which only the first,
 * or only the second, succeeded. Each gets half of the error, so the coverage is again at least 95%.
 */
export function pairedShareInterval(gains: number, losses: number, pairs: number): Interval {
  const gained = shareInterval(gains, pairs, TAIL / 2);
  const lost = shareInterval(losses, pairs, TAIL / 2);
  return [gained[0] - lost[1], gained[1] - lost[0]];
}

/** The share at which this many successes or more have the probability `tail`. */
function lowestShare(successes: number, count: number, tail: number): number {
  let low = 0;
  let high = successes / count;
  for (let step = 0; step < BISECTIONS && high > 0; step += 1) {
    const middle = (low + high) / 2;
    const asMany = binomial(count, middle).subarray(successes);
    if (asMany.reduce((sum, probability) => sum + probability) < tail) low = middle;
    else high = middle;
  }
  return low;
}
