/** Reductions of a non-empty list, shared by the aggregation operators and the `*_over_time` functions. */
import { sum } from "../../../data/sum.ts";

type Values = readonly number[];

/** A running mean stays exact for equal values, so `avg(x) > 0.1` is false if every x is 0.1. */
function avg(values: Values): number {
  // The running mean does not work with an infinity or a NaN. The sum is then the correct mean: Infinity, -Infinity
  // or NaN.
  if (!values.every(Number.isFinite)) return sum(values);
  return values.reduce((mean, value, index) => mean + (value / (index + 1) - mean / (index + 1)), 0);
}

function stdvar(values: Values): number {
  const mean = avg(values);
  return avg(values.map((value) => (value - mean) * (value - mean)));
}

export const statistics: { readonly [name: string]: (values: Values) => number } = {
  sum,
  avg,
  // As in Prometheus, `min` and `max` ignore NaN unless every value is NaN.
  min: (values) => values.reduce((least, value) => (value < least || Number.isNaN(least) ? value : least)),
  max: (values) => values.reduce((most, value) => (value > most || Number.isNaN(most) ? value : most)),
  count: (values) => values.length,
  stddev: (values) => Math.sqrt(stdvar(values)),
  stdvar,
};

/** The same where one value can represent several samples. */
export const weighted: { readonly [name: string]: (values: Values, weights: Values) => number } = {
  sum: (values, weights) => sum(values.map((value, index) => value * weights[index]!)),
  avg: weightedAvg,
  count: (_, weights) => Math.round(sum(weights)),
  stddev: (values, weights) => Math.sqrt(weightedStdvar(values, weights)),
  stdvar: weightedStdvar,
};

function weightedAvg(values: Values, weights: Values): number {
  if (!values.every(Number.isFinite)) return sum(values);

  let mean = 0;
  let totalWeight = 0;
  for (const [index, value] of values.entries()) {
    totalWeight += weights[index]!;
    mean += (value - mean) * (weights[index]! / totalWeight);
  }
  return mean;
}

function weightedStdvar(values: Values, weights: Values): number {
  const mean = weightedAvg(values, weights);
  return weightedAvg(
    values.map((value) => (value - mean) * (value - mean)),
    weights,
  );
}

/** As `quantile`, where each value is repeated by its weight. */
export function weightedQuantile(q: number, values: Values, weights: Values): number {
  const order = [...values.keys()].sort((a, b) => values[a]! - values[b]! || 0);
  const valueAtRank = (rank: number): number => {
    let cumulativeWeight = 0;
    for (const index of order) {
      cumulativeWeight += weights[index]!;
      if (cumulativeWeight > rank + 0.5) return values[index]!;
    }
    return values[order.at(-1)!]!;
  };

  const rank = q * (Math.round(sum(weights)) - 1);
  const below = Math.floor(rank);
  return outOfRange(q) ?? valueAtRank(below) + (valueAtRank(below + 1) - valueAtRank(below)) * (rank - below);
}

/** The result for a quantile outside 0 to 1: -Infinity below, Infinity above, and NaN for NaN. Otherwise undefined. */
const outOfRange = (q: number): number | undefined => (q >= 0 && q <= 1 ? undefined : q * Infinity);

/** Interpolates linearly between the two nearest ranks. NaN sorts first. */
export function quantile(q: number, values: Values): number {
  const numbers = Float64Array.from(values.filter((value) => !Number.isNaN(value))).sort();
  const sorted = [...values.filter(Number.isNaN), ...numbers];

  const rank = q * (sorted.length - 1);
  const below = Math.floor(rank);
  const above = Math.min(below + 1, sorted.length - 1);
  const weight = rank - below;
  return outOfRange(q) ?? sorted[below]! * (1 - weight) + sorted[above]! * weight;
}

/** `buckets`: cumulative counts by upper bound. Interpolates linearly within the bucket that holds the quantile. */
export function bucketQuantile(q: number, buckets: ReadonlyMap<number, number>): number {
  const invalid = outOfRange(q);
  if (invalid !== undefined) return invalid;
  const bounds = [...buckets.keys()].sort((a, b) => a - b);
  if (bounds.length < 2 || bounds.at(-1) !== Infinity) return NaN;

  // Cumulative counts must not decrease, so a lower one is raised to the one before it.
  let highest = -Infinity;
  const counts = bounds.map((bound) => {
    highest = Math.max(highest, buckets.get(bound)!);
    return highest;
  });
  if (!(highest > 0)) return NaN;

  const rank = q * highest;
  const bucket = counts.findIndex((count) => count >= rank);
  // The last bucket has no finite upper bound, and the first has no lower bound unless 0 can serve as one.
  if (bucket === bounds.length - 1) return bounds[bucket - 1]!;
  if (bucket === 0 && bounds[0]! <= 0) return bounds[0]!;

  const lowerBound = bounds[bucket - 1] ?? 0;
  const countBelow = counts[bucket - 1] ?? 0;
  return lowerBound + (bounds[bucket]! - lowerBound) * ((rank - countBelow) / (counts[bucket]! - countBelow));
}
