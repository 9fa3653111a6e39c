/** Samples in memory, for PromQL to query. Times are milliseconds, as in Prometheus. */
import { addTo } from "../../data/maps.ts";
import { NAME, seriesKey, type Labels } from "./labels.ts";
import type { Past } from "./past.ts";
import { bisect } from "../../data/bisect.ts";

export interface StoredSeries {
  readonly labels: Labels;
  readonly times: number[];
  readonly values: number[];
  /** The times of its staleness markers: a scrape or rule stopped producing it. */
  readonly staleTimes: number[];
  past?: Past;
}

export interface Sample {
  readonly labels: Labels;
  readonly value: number;
}

/** How many of the ascending `times` are at most `time`. */
export function countUpTo(times: readonly number[], time: number): number {
  return bisect(0, times.length, (at) => times[at]! <= time);
}

export class SeriesStore {
  /** The time between scrapes. It is also the default step of a subquery. */
  readonly intervalMs: number;
  readonly #byKey = new Map<string, StoredSeries>();
  readonly #byName = new Map<string, StoredSeries[]>();
  /** By scraper or rule: the series that it wrote last time. */
  readonly #written = new Map<unknown, Set<StoredSeries>>();

  constructor(intervalMs: number) {
    this.intervalMs = intervalMs;
  }

  /** All series, or those of one metric. */
  series(name?: string): Iterable<StoredSeries> {
    return name === undefined ? this.#byKey.values() : (this.#byName.get(name) ?? []);
  }

  /** Appends one scrape or one rule's result, and marks as stale what the same writer no longer produces. */
  write(writer: unknown, timeMs: number, samples: Iterable<Sample>): void {
    const written = new Set<StoredSeries>();
    for (const { labels, value } of samples) {
      const series = this.#find(labels);
      written.add(series);
      if ((series.times.at(-1) ?? -Infinity) >= timeMs) continue;
      series.times.push(timeMs);
      series.values.push(value);
    }
    for (const series of this.#written.get(writer) ?? []) if (!written.has(series)) series.staleTimes.push(timeMs);
    this.#written.set(writer, written);
  }

  /** Gives a series samples before the run. They replace any that it has up to then. */
  setPast(labels: Labels, past: Past): void {
    const series = this.#find(labels);
    const replaced = countUpTo(series.times, past.untilMs);
    series.times.splice(0, replaced);
    series.values.splice(0, replaced);
    series.past = past;
  }

  /** An independent copy of the series, each of them changed by `change`. */
  map(change: (series: StoredSeries) => StoredSeries): SeriesStore {
    const copy = new SeriesStore(this.intervalMs);
    for (const series of this.series()) {
      const { times, values, staleTimes, past } = change(series);
      const samples = { times: times.slice(), values: values.slice(), staleTimes: staleTimes.slice() };
      Object.assign(copy.#find(series.labels), samples, past && { past });
    }
    return copy;
  }

  find(labels: Labels): StoredSeries | undefined {
    return this.#byKey.get(seriesKey(labels));
  }

  #find(labels: Labels): StoredSeries {
    const known = this.#byKey.get(seriesKey(labels));
    if (known !== undefined) return known;
    const [series, name] = [{ labels, times: [], values: [], staleTimes: [] }, labels.get(NAME) ?? ""];
    this.#byKey.set(seriesKey(labels), series);
    addTo(this.#byName, name, series);
    return series;
  }
}
