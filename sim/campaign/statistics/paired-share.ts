/**
 * Compares two shares of runs over the same seeds. `gains` and `losses` count the discordant seeds: those with which
 * only the first cell, or only the second, succeeded. If the shares are equal, each such seed is a gain or a loss with
 * equal probability. That is the exact sign test, also known as McNemar's exact test.
 */
import { exp, ln } from "../../kernel/math.ts";
import { TAIL, type Interval } from "./bootstrap.ts";
import { binomial } from "./rank.ts";
import { shareInterval } from "./share.ts";

const BISECTIONS = 24;
const INTEGRATION_POINTS = 100;
/** A Beta distribution is integrated over so many standard deviations on each side of its mean. */
const INTEGRATION_DEVIATIONS = 10;
const NEGLIGIBLE_PROBABILITY = 1e-9;

const sumOf = (probabilities: Float64Array): number => probabilities.reduce((sum, probability) => sum + probability, 0);

/** The probability of so many successes or more. An interval needs thousands, so this allocates no distribution. */
function atLeast(successes: number, count: number, chance: number): number {
  const odds = chance / (1 - chance);
  const mode = Math.min(count, Math.floor((count + 1) * chance));

  // The weights are relative to the mode's, and fall on both sides of it.
  let total = 1;
  let tail = mode >= successes ? 1 : 0;
  for (let above = mode + 1, weight = 1; above <= count && weight > NEGLIGIBLE_PROBABILITY; above += 1) {
    weight *= ((count - above + 1) / above) * odds;
    total += weight;
    if (above >= successes) tail += weight;
  }
  for (let below = mode - 1, weight = 1; below >= 0 && weight > NEGLIGIBLE_PROBABILITY; below -= 1) {
    weight *= (below + 1) / (count - below) / odds;
    total += weight;
    if (below >= successes) tail += weight;
  }
  return tail / total;
}

/** The fewest gains with which the test favours the first cell. It exceeds `discordant` if no number suffices. */
function criticalGains(discordant: number): number {
  const probabilities = binomial(discordant, 0.5);
  let gains = discordant;
  for (let tail = probabilities[gains]!; tail <= TAIL; tail += probabilities[gains]!) gains -= 1;
  return gains + 1;
}

/** The probability that the test finds the true direction. `gainShare` is the share of gains among discordant seeds. */
export function signTestPower(seeds: number, discordantShare: number, gainShare: number): number {
  const majorityShare = Math.max(gainShare, 1 - gainShare);
  const powers = binomial(seeds, discordantShare).map((probability, discordant) => {
    if (probability < NEGLIGIBLE_PROBABILITY) return 0;
    return probability * atLeast(criticalGains(discordant), discordant, majorityShare);
  });
  return sumOf(powers);
}

/**
 * The 95% interval of the difference, which excludes zero exactly if the test rejects equality. It is the melded
 * interval of Fay and Lumbard, Statistics in Medicine 40(5), 2021.
 */
export function pairedShareInterval(gains: number, losses: number, pairs: number): Interval {
  return [lowestDifference(gains, losses, pairs), -lowestDifference(losses, gains, pairs)];
}

/**
 * The difference is T × (2B − 1), where T is the share of discordant seeds, and B the share of gains among them. This is
 * its 2.5% quantile if each has the Beta distribution behind its Clopper–Pearson limit, on the side that lowers it.
 */
function lowestDifference(gains: number, losses: number, pairs: number): number {
  const discordant = gains + losses;
  if (gains === 0) return -shareInterval(discordant, pairs)[1];

  const isPositive = gains >= criticalGains(discordant);
  const shares = isPositive
    ? betaPoints(discordant, pairs - discordant + 1)
    : betaPoints(discordant + 1, pairs - discordant);
  const probabilityBelow = (difference: number): number =>
    shares.reduce((sum, { value, weight }) => {
      const gainShare = Math.min(1, Math.max(0, (1 + difference / value) / 2));
      return sum + weight * atLeast(gains, discordant, gainShare);
    }, 0);

  let low = isPositive ? 0 : -1;
  let high = low + 1;
  for (let step = 0; step < BISECTIONS; step += 1) {
    const middle = (low + high) / 2;
    if (probabilityBelow(middle) < TAIL) low = middle;
    else high = middle;
  }
  return (low + high) / 2;
}

/** Beta(a, b) as weighted points, for the midpoint rule. With b = 0, all of its weight is at 1. */
function betaPoints(a: number, b: number): { value: number; weight: number }[] {
  if (b === 0) return [{ value: 1, weight: 1 }];

  const mean = a / (a + b);
  const reach = INTEGRATION_DEVIATIONS * Math.sqrt((mean * (1 - mean)) / (a + b + 1));
  const from = Math.max(0, mean - reach);
  const step = (Math.min(1, mean + reach) - from) / INTEGRATION_POINTS;
  const values = Float64Array.from({ length: INTEGRATION_POINTS }, (_, index) => from + (index + 0.5) * step);

  // Relative to the density at the mean, so that large counts do not underflow.
  const densities = values.map((value) => exp((a - 1) * ln(value / mean) + (b - 1) * ln((1 - value) / (1 - mean))));
  const total = sumOf(densities);
  return Array.from(values, (value, index) => ({ value, weight: densities[index]! / total }));
}
