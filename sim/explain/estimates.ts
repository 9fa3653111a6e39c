/** A sweep's figures in words, for both the terminal and the page. */
import { formatCount, formatMetric, NOTHING } from "../text/units.ts";

type Unit = Parameters<typeof formatMetric>[1];

/** One value in its unit. A mean of counts may be fractional, and is then formatted as a plain number. */
export function figure(value: number | null, unit: Unit, isLowerBound = false): string {
  if (value === null) return NOTHING;
  const text = formatMetric(value, unit === "count" && !Number.isInteger(value) ? "number" : unit);
  return isLowerBound ? `≥${text}` : text;
}

/**
 * An interval as `3 to 5`, `at most 5` or `at least 3`. Equal ends read `no variation`: runs that all have the same
 * value give no interval, because a rare outcome may not have occurred in them.
 */
export function interval(range: readonly [number | null, number | null] | null, unit: Unit, to = " to "): string {
  const [low, high] = range ?? [null, null];
  if (low === null) return high === null ? NOTHING : `at most ${figure(high, unit)}`;
  if (high === null) return `at least ${figure(low, unit)}`;
  return low === high ? "no variation" : `${figure(low, unit)}${to}${figure(high, unit)}`;
}

/** `lower`: the true difference is at least this much. `unknown`: both cells have lower bounds. */
export type DifferenceBound = "lower" | "upper" | "unknown";

/** A difference with its sign, such as `+3`, or `≥ +3` if it is a lower bound. */
export function signed({ mean, bound }: { mean: number; bound?: DifferenceBound | undefined }, unit: Unit): string {
  if (bound === "unknown") return "unknown";
  const prefix = bound === undefined ? "" : { lower: "≥ ", upper: "≤ " }[bound];
  return `${prefix}${mean > 0 ? "+" : ""}${figure(mean, unit)}`;
}

/** `7 of 20 runs`; empty if a figure covers every run. */
export const coverage = (measured: number, runs: number): string =>
  measured === runs ? "" : `${formatCount(measured)} of ${formatCount(runs)} runs`;

/** What a sweep shows for a metric that is itself a percentile. */
export const percentileKinds = {
  perRun: "mean of each run's percentile",
  pooled: "percentile of the pooled operations",
} as const;
