/** The functions that reduce the samples of one series in a range to one value. */
import type { Labels } from "../../series/labels.ts";
import { statistics, weighted } from "./statistics.ts";

/** The samples of a series in a range: positions `first` to `last` of its arrays, at least one. */
export interface Window {
  readonly labels: Labels;
  readonly times: readonly number[];
  readonly values: readonly number[];
  /** Set if the range reaches back before the run: how many samples each one represents. */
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

/** The change over the range, extrapolated from the samples to its edges, and divided by `per`. */
function extrapolated(window: Window, isCounter: boolean, per: number): number | undefined {
  const { times, values, weights, first, last, fromMs, toMs } = window;
  if (first === last) return undefined;
  let change = values[last]! - values[first]!;
  if (isCounter) for (let at = first; at < last; at += 1) if (values[at + 1]! < values[at]!) change += values[at]!;
  const sampled = (times[last]! - times[first]!) / 1000;
  const interval = sampled / (weights === undefined ? last - first : weighted["count"]!(values, weights) - 1);
  let before = (times[first]! - fromMs) / 1000;
  // A counter cannot have been negative, except before the run.
  if (isCounter && change > 0 && values[first]! >= 0 && weights === undefined)
    before = Math.min(before, sampled * (values[first]! / change));
  const covered = (gap: number): number => (gap < interval * EDGE_INTERVALS ? gap : interval / 2);
  return change * ((sampled + covered(before) + covered((toMs - times[last]!) / 1000)) / sampled / per);
}

function irate({ times, values, first, last }: Window): number | undefined {
  if (first === last) return undefined;
  const [before, now] = [values[last - 1]!, values[last]!];
  return (now < before ? now : now - before) / ((times[last]! - times[last - 1]!) / 1000);
}

function countPairs(
  { values, weights, first, last }: Window,
  counts: (before: number, now: number) => boolean,
): number {
  let count = 0;
  for (let at = first; at < last; at += 1) if (counts(values[at]!, values[at + 1]!)) count += weights?.[at + 1] ?? 1;
  return Math.round(count);
}

/** The least-squares line through the samples: its slope per second, and its value at `originMs`. */
export function regression(window: Window, originMs: number): { slope: number; intercept: number } | undefined {
  const ys = valuesIn(window);
  if (ys.length < 2) return undefined;
  const xs = ys.map((_, at) => (window.times[window.first + at]! - originMs) / 1000);
  const weights = window.weights ?? ys.map(() => 1);
  const [meanX, meanY] = [weighted["avg"]!(xs, weights), weighted["avg"]!(ys, weights)];
  const covariance = xs.reduce((sum, x, at) => sum + weights[at]! * (x - meanX) * (ys[at]! - meanY), 0);
  const slope = covariance / xs.reduce((sum, x, at) => sum + weights[at]! * (x - meanX) * (x - meanX), 0);
  return { slope, intercept: meanY - slope * meanX };
}

const overTime = Object.entries(statistics).map(([name, reduce]): [string, RangeFunction] => [
  `${name}_over_time`,
  (window) => (window.weights && weighted[name]?.(window.values, window.weights)) ?? reduce(valuesIn(window)),
]);

export const rangeFunctions: { readonly [name: string]: RangeFunction } = {
  rate: (window) => extrapolated(window, true, (window.toMs - window.fromMs) / 1000),
  increase: (window) => extrapolated(window, true, 1),
  delta: (window) => extrapolated(window, false, 1),
  irate,
  idelta: ({ values, first, last }) => (first === last ? undefined : values[last]! - values[last - 1]!),
  deriv: (window) => regression(window, window.toMs)?.slope,
  changes: (window) => countPairs(window, (before, now) => now !== before && !Object.is(now, before)),
  resets: (window) => countPairs(window, (before, now) => now < before),
  ...Object.fromEntries(overTime),
  present_over_time: () => 1,
};
