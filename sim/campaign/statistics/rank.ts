/**
 * The confidence interval of a percentile, between two of the sample's own numbers: how many of them lie below the true
 * percentile has a binomial distribution, whatever they are drawn from (Conover, “Practical Nonparametric Statistics”, 1999,
 * §3.2). To resample would not do: no resample has a number beyond the greatest, and a hundred runs mostly lack those that
 * the 99th percentile lies among.
 */
import { TAIL } from "./bootstrap.ts";

/** An end is null where the sample is too small to tell of one. */
export type OpenInterval = readonly [low: number | null, high: number | null];

/** The 95 % interval of a percentile in thousandths, or a little more than that: ranks are whole. */
export function rankInterval(inOrder: Float64Array, perMille: number): OpenInterval {
  const chances = binomial(inOrder.length, perMille / 1000);
  let low = 0;
  let high = inOrder.length;
  for (let tail = chances[low] as number; tail <= TAIL; tail += chances[low] as number) low += 1;
  for (let tail = chances[high] as number; tail <= TAIL; tail += chances[high] as number) high -= 1;
  // So many are below the percentile at least, and so many at most: it lies from the `low`-th to the one after the `high`-th.
  return [inOrder[low - 1] ?? null, inOrder[high] ?? null];
}

/** The chance of each number of successes, from none to all: by the ratio of neighbours, which takes no logarithm. */
export function binomial(count: number, chance: number): Float64Array {
  const chances = new Float64Array(count + 1);
  const odds = chance / (1 - chance);
  const likeliest = Math.min(count, Math.floor((count + 1) * chance));
  chances[likeliest] = 1;
  for (let k = likeliest + 1; k <= count; k += 1) chances[k] = (((chances[k - 1] as number) * (count - k + 1)) / k) * odds;
  for (let k = likeliest - 1; k >= 0; k -= 1) chances[k] = ((chances[k + 1] as number) * (k + 1)) / (count - k) / odds;
  const sum = chances.reduce((all, one) => all + one, 0);
  return chances.map((one) => one / sum);
}
