/**
 * Reads the samples of stored series at an instant or in a range. A series may have a `past`: a straight line that
 * stands for its samples before the run, so that a range such as `[1h]` is not empty. Times before the run are
 * negative.
 */
import { seriesKey } from "../../series/labels.ts";
import { pointsOf, sampledAt, valueAt } from "../../series/past.ts";
import { countUpTo, type Sample, type SeriesStore, type StoredSeries } from "../../series/store.ts";
import { selects, type Selector } from "./ast.ts";
import type { Window } from "./ranges.ts";

/** An instant selector finds samples up to this old, unless their series has been marked stale. */
const LOOKBACK_MS = 300_000;
const HOUR_MS = 3_600_000;
/** A smaller relative difference is a rounding error. */
const TOLERANCE = 1e-9;

export const select = (selector: Selector, store: SeriesStore): StoredSeries[] =>
  [...store.series(selector.name)].filter(({ labels }) => selects(selector, labels));

/** The newest sample of each series at `timeMs`. A series without a current one is left out. */
export function latest(series: readonly StoredSeries[], timeMs: number): (Sample & { readonly sampledMs: number })[] {
  return series.flatMap(({ labels, times, values, staleTimes, past }) => {
    if (past !== undefined && timeMs < past.untilMs + past.stepMs) {
      const sampledMs = sampledAt(past, timeMs);
      return [{ labels, value: valueAt(past, sampledMs), sampledMs }];
    }
    const at = countUpTo(times, timeMs) - 1;
    const staleMs = staleTimes[countUpTo(staleTimes, timeMs) - 1] ?? -Infinity;
    const isCurrent = at >= 0 && times[at]! >= timeMs - LOOKBACK_MS && times[at]! >= staleMs;
    return isCurrent ? [{ labels, value: values[at]!, sampledMs: times[at]! }] : [];
  });
}

/** A range includes both of its ends. Prometheus 3 excludes the start. */
export function windowsOf(series: readonly StoredSeries[], fromMs: number, toMs: number): Window[] {
  return series.flatMap(({ labels, times, values, past }): Window[] => {
    const [first, last] = [countUpTo(times, fromMs - 1), countUpTo(times, toMs) - 1];
    if (past === undefined || fromMs > past.untilMs) {
      return last < first ? [] : [{ labels, times, values, first, last, fromMs, toMs }];
    }
    // One point of the past may stand for many samples, as its weight says. A real sample has the weight 1.
    const points = pointsOf(past, fromMs, toMs);
    for (let at = first; at <= last; at += 1) {
      points.times.push(times[at]!);
      points.values.push(values[at]!);
      points.weights.push(1);
    }
    return points.times.length === 0
      ? []
      : [{ labels, ...points, first: 0, last: points.times.length - 1, fromMs, toMs }];
  });
}

/** Gives the results of a recording rule or subquery a past: the line through their values at two earlier times. */
export function derivePast(
  store: SeriesStore,
  resultAt: (timeMs: number) => readonly Sample[],
  untilMs: number,
  stepMs: number,
): void {
  const earlier = new Map(resultAt(-2 * HOUR_MS).map(({ labels, value }) => [seriesKey(labels), value]));
  for (const { labels, value } of resultAt(-HOUR_MS)) {
    const change = value - (earlier.get(seriesKey(labels)) ?? value);
    const slope = Math.abs(change) > TOLERANCE * Math.abs(value) ? change / HOUR_MS : 0;
    store.setPast(labels, { untilMs, stepMs, value: value + slope * HOUR_MS, slope });
  }
}
