/**
 * Treats the time before a run as healthy and steady, so that a range such as `[1h]` finds samples in a short run.
 *
 * Each series gets a baseline, which is a straight line measured in a period without outages. A series that rises there
 * keeps its rate, a counter that does not is constant, and any other gauge stays at its median.
 */
import type { Labels } from "./labels.ts";
import type { Past } from "./past.ts";
import { countUpTo, type SeriesStore, type StoredSeries } from "./store.ts";

export interface Period {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Baseline {
  readonly labels: Labels;
  /** It only rises: a counter, or a gauge such as an offset. */
  readonly isCumulative: boolean;
  /** The value at time 0. */
  readonly value: number;
  /** The increase per millisecond. */
  readonly slope: number;
}

/** A longer period would average over a workload's later changes of rate. */
const MOST_SCRAPES = 60;
/** The first part of a healthy period may still show the startup or a recovery. */
const SETTLING_SHARE = 0.25;
/** A rate must show in both halves of the period. */
const LEAST_SCRAPES = 3;

/** The scrapes to measure, from the first stretch between outages that has enough. */
export function healthyPeriod(within: Period, outages: readonly Period[], intervalMs: number): Period | undefined {
  const starts = [within.fromMs, ...outages.map(({ untilMs }) => Math.max(untilMs, within.fromMs))];
  for (const [at, startMs] of starts.entries()) {
    const endMs = Math.min(
      outages[at]?.fromMs ?? Infinity,
      within.untilMs,
      startMs + MOST_SCRAPES * Math.max(1000, intervalMs),
    );
    // Scrapes are numbered by multiples of the interval. These two are strictly inside the settled part.
    const first = Math.floor((startMs + SETTLING_SHARE * (endMs - startMs)) / intervalMs) + 1;
    const last = Math.ceil(endMs / intervalMs) - 1;
    if (last - first + 1 >= LEAST_SCRAPES) return { fromMs: first * intervalMs, untilMs: last * intervalMs };
  }
  return undefined;
}

/** One for each series that exists at the end of the period. */
export function baselinesOf(store: SeriesStore, period: Period, isCounter: (labels: Labels) => boolean): Baseline[] {
  return [...store.series()].flatMap((series) => baselineOf(series, period, isCounter(series.labels)) ?? []);
}

function baselineOf({ labels, times, values }: StoredSeries, period: Period, isCounter: boolean): Baseline | undefined {
  const first = countUpTo(times, period.fromMs - 1);
  const last = countUpTo(times, period.untilMs) - 1;
  if (times[last] !== period.untilMs) return undefined;

  const seen = values.slice(first, last + 1);
  const middle = seen[seen.length >> 1]!;
  const risesInBothHalves = seen[0]! < middle && middle < seen.at(-1)!;
  const isRising = risesInBothHalves && seen.every((value, index) => value >= (seen[index - 1] ?? value));
  if (!isRising && !isCounter) {
    const median = seen.toSorted((a, b) => a - b)[seen.length >> 1]!;
    return { labels, isCumulative: false, value: median, slope: 0 };
  }

  const slope = isRising ? (values[last]! - values[first]!) / (times[last]! - times[first]!) : 0;
  // The line passes through the first sample after time 0.
  const earliest = countUpTo(times, 0);
  const value = values[earliest]! - slope * times[earliest]!;
  return { labels, isCumulative: true, value: Math.max(0, value), slope };
}

/**
 * Gives each series its baseline as its samples before the run. That past ends at `untilMs`. If that is 0, it
 * replaces the scrape of processes that have only just booted.
 */
export function extendBack(store: SeriesStore, baselines: readonly Baseline[], untilMs: number): void {
  for (const { labels, isCumulative, value, slope } of baselines) {
    const { times = [], values = [] } = store.find(labels) ?? {};
    // A higher value than the run's first would look like a counter reset.
    const ceiling = isCumulative ? (values[countUpTo(times, untilMs)] ?? Infinity) : Infinity;
    const past: Past = { untilMs, stepMs: store.intervalMs, value: Math.min(value, ceiling), slope };
    store.setPast(labels, past);
  }
}
