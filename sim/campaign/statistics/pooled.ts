/**
 * A percentile of the operations of all runs together, with a 95% confidence interval. For example, the pooled p99
 * of 20 runs with 500 operations each is the 9,900th smallest of their 10,000 latencies.
 */
import { increment } from "../../data/maps.ts";
import { sumBy } from "../../data/sum.ts";
import { LEAST_NUMBERS, studentQuantile } from "./bootstrap.ts";
import type { OpenInterval } from "./rank.ts";

export type Frequencies = readonly (readonly [value: number, count: number])[];

/** The operations of one run. Of those that did not finish, only the wait so far is known. */
export interface RunSample {
  readonly finished: Frequencies;
  readonly unfinished: Frequencies;
}

export interface Pooled {
  readonly value: number;
  readonly ci95: OpenInterval;
  readonly operations: number;
  readonly isLowerBound: boolean;
}

/** In order, with equal values combined. */
export function combined(frequencies: Frequencies): Frequencies {
  const counts = new Map<number, number>();
  for (const [value, count] of frequencies) increment(counts, value, count);
  return [...counts].sort(([a], [b]) => a - b);
}

const countUpTo = (frequencies: Frequencies, most = Infinity): number =>
  frequencies.reduce((sum, [value, count]) => (value <= most ? sum + count : sum), 0);

const sizeOf = ({ finished, unfinished }: RunSample): number => countUpTo(finished) + countUpTo(unfinished);

/** Ranks count from 1. Null outside the sample. */
function atRank(inOrder: Frequencies, rank: number): number | null {
  if (rank < 1) return null;
  let seen = 0;
  for (const [value, count] of inOrder) {
    seen += count;
    if (seen >= rank) return value;
  }
  return null;
}

/**
 * `perMille` is 990 for p99. Undefined without operations. As in a single run, unfinished operations rank after all
 * others. If the percentile falls among those, only a lower bound is known.
 */
export function pooledPercentile(runs: readonly RunSample[], perMille: number): Pooled | undefined {
  const operations = sumBy(runs, (run) => sizeOf(run));
  if (operations === 0) return undefined;
  // Whole numbers keep a rounding error from raising the rank.
  const rank = Math.ceil((Math.round(perMille * 1000) * operations) / 1e6);
  const finished = combined(runs.flatMap((run) => run.finished));
  const value = atRank(finished, rank);
  if (value === null) {
    const waits = combined([...finished, ...runs.flatMap((run) => run.unfinished)]);
    return { value: atRank(waits, rank)!, ci95: [null, null], operations, isLowerBound: true };
  }
  const margin = runs.length < LEAST_NUMBERS ? Infinity : rankMargin(runs, value, operations, perMille / 1000);
  const ci95 = [atRank(finished, Math.floor(rank - margin)), atRank(finished, Math.ceil(rank + margin))] as const;
  return { value, ci95, operations, isLowerBound: false };
}

/**
 * Half the width of the interval, in ranks. It uses Woodruff's method (JASA 47(260), 1952), with runs as clusters: one
 * outage delays many operations, so only the runs are independent. The margin is never less than for independent
 * operations.
 */
function rankMargin(runs: readonly RunSample[], value: number, operations: number, quantile: number): number {
  const below = runs.map(({ finished }) => countUpTo(finished, value));
  const share = below.reduce((sum, count) => sum + count) / operations;
  const residuals = runs.map((run, at) => below[at]! - share * sizeOf(run));
  const variance = (sumBy(residuals, (residual) => residual * residual) * runs.length) / (runs.length - 1);
  return studentQuantile(runs.length - 1) * Math.sqrt(Math.max(variance, operations * quantile * (1 - quantile)));
}
