/**
 * The functions that reduce the samples of one series in a range to one value, such as `rate` and `avg_over_time`.
 * A counter that decreases is taken to have been reset to 0.
 */
import type { Labels } from "../../series/labels.ts";
import { statistics, weighted } from "./statistics.ts";

/** The samples of a series in a range: positions `first` to `last` of its arrays, at least one. */
export interface Window {
  readonly labels: Labels;
  readonly times: readonly number[];
  readonly values: readonly number[];
  /**
   * Set if the range reaches back before the run, where one generated sample may represent many scrapes. It has that
   * number for each sample.
   */
  readonly weights?: readonly number[];
  readonly first: number;
  readonly last: number;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Undefined drops the series from the result. */
export type RangeFunction = (window: Window) => number | undefined;

export const valuesIn = ({ values, first, last }: Window): number[] => values.slice(first, last + 1);

/** A series whose nearest sample is further than this many sample intervals from the range's edge starts or ends there. */
const EDGE_INTERVALS = 1.1;

/** The change over the range, extrapolated from the samples to its edges, and divided by `divisor`. */
function extrapolated(window: Window, isCounter: boolean, divisor: number): number | undefined {
  const { times, values, weights, first, last, fromMs, toMs } = window;
  if (first === last) return undefined;

  let change = values[last]! - values[first]!;
  if (isCounter) {
    for (let index = first; index < last; index += 1) {
      const isReset = values[index + 1]! < values[index]!;
      if (isReset) change += values[index]!;
    }
  }

  // The durations below are in seconds.
  const sampled = (times[last]! - times[first]!) / 1000;
  const intervalCount = weights === undefined ? last - first : weighted["count"]!(values, weights) - 1;
  const interval = sampled / intervalCount;
  let gapBefore = (times[first]! - fromMs) / 1000;
  const gapAfter = (toMs - times[last]!) / 1000;

  // A counter is never negative, so extrapolate backwards only to where it reaches 0. The generated samples from before
  // the run (`weights`) are exempt, because they can be negative.
  const isRisingCounter = isCounter && change > 0 && values[first]! >= 0;
  if (isRisingCounter && weights === undefined) gapBefore = Math.min(gapBefore, sampled * (values[first]! / change));

  const extension = (gap: number): number => (gap < interval * EDGE_INTERVALS ? gap : interval / 2);
  return change * ((sampled + extension(gapBefore) + extension(gapAfter)) / sampled / divisor);
}

function irate({ times, values, first, last }: Window): number | undefined {
  if (first === last) return undefined;
  const before = values[last - 1]!;
  const now = values[last]!;
  const increase = now < before ? now : now - before;
  return increase / ((times[last]! - times[last - 1]!) / 1000);
}

/** Counts the pairs of consecutive samples that satisfy a condition. */
function countPairs(
  { values, weights, first, last }: Window,
  isCounted: (before: number, now: number) => boolean,
): number {
  let count = 0;
  for (let index = first; index < last; index += 1) {
    if (isCounted(values[index]!, values[index + 1]!)) count += weights?.[index + 1] ?? 1;
  }
  return Math.round(count);
}

/** The least-squares line through the samples: its slope per second, and its value at `originMs`. */
export function regression(window: Window, originMs: number): { slope: number; intercept: number } | undefined {
  const ys = valuesIn(window);
  if (ys.length < 2) return undefined;
  const xs = ys.map((_, index) => (window.times[window.first + index]! - originMs) / 1000);
  const weights = window.weights ?? ys.map(() => 1);

  const meanX = weighted["avg"]!(xs, weights);
  const meanY = weighted["avg"]!(ys, weights);
  const covariance = xs.reduce((sum, x, index) => sum + weights[index]! * (x - meanX) * (ys[index]! - meanY), 0);
  const variance = xs.reduce((sum, x, index) => sum + weights[index]! * (x - meanX) * (x - meanX), 0);
  const slope = covariance / variance;
  return { slope, intercept: meanY - slope * meanX };
}

const overTime = Object.entries(statistics).map(([name, reduce]): [string, RangeFunction] => [
  `${name}_over_time`,
  (window) => (window.weights && weighted[name]?.(window.values, window.weights)) ?? reduce(valuesIn(window)),
]);

export const rangeFunctions: { readonly [name: string]: RangeFunction } = {
  rate: (window) => extrapolated(window, /* isCounter */ true, (window.toMs - window.fromMs) / 1000),
  increase: (window) => extrapolated(window, /* isCounter */ true, 1),
  delta: (window) => extrapolated(window, /* isCounter */ false, 1),
  irate,
  idelta: ({ values, first, last }) => (first === last ? undefined : values[last]! - values[last - 1]!),
  deriv: (window) => regression(window, window.toMs)?.slope,
  // Neither 0 to -0 nor NaN to NaN is a change.
  changes: (window) => countPairs(window, (before, now) => now !== before && !Object.is(now, before)),
  resets: (window) => countPairs(window, (before, now) => now < before),
  ...Object.fromEntries(overTime),
  present_over_time: () => 1,
};
