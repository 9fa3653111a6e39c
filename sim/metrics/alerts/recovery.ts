/**
 * Detects alerts that report a recovery and not the outage, such as one on a process restart or a leader change.
 * It freezes each series that shows the recovery, as if the outage had not ended, and evaluates the rules again.
 * An alert that no longer starts at about the same time needed the recovery. An `Episode` is one activation of an
 * alert, which begins at `pendingMs`.
 */
import { NAME, seriesKey } from "../series/labels.ts";
import { countUpTo, type SeriesStore, type StoredSeries } from "../series/store.ts";
import type { Span } from "./credit.ts";
import { evaluateRules, type Episode, type Rule } from "./rules.ts";

const MS = 1_000_000;
/** The counters of new leaders: our own, and the etcd exporter's. */
const FAILOVER_COUNTERS = ["leader_changes_total", "etcd_server_leader_changes_seen_total"];
/** Clients find a new leader within about this time. */
const REDIRECT_MS = 1_000;

/** From when a series shows the recovery, in milliseconds; undefined if it never does. */
type RecoveryTime = (series: StoredSeries) => number | undefined;

/** Returns a test of whether an alert fires only because an outage ended. `store` has the rules' results already. */
export function recoveryTest(
  store: SeriesStore,
  rules: readonly Rule[],
  endMs: number,
): (episode: Episode, outage: Span) => boolean {
  const derived = new Set(["ALERTS", ...rules.filter(({ type }) => type === "record").map(({ name }) => name)]);
  const replays = new Map<Span, readonly Episode[]>();

  return ({ rule, labels, pendingMs }, outage) => {
    // Only the second half of an outage can show its recovery.
    if (pendingMs < middleMs(outage)) return false;
    if (!replays.has(outage)) {
      const recovery = recoveryOf(store, outage);
      const frozen = store.map((series) => {
        // The rules will compute their own results again.
        const isDerived = derived.has(series.labels.get(NAME) ?? "");
        if (isDerived) return { ...series, times: [], values: [], staleTimes: [] };
        return frozenFrom(recovery(series), series, store.intervalMs, endMs);
      });
      replays.set(outage, evaluateRules(rules, frozen, endMs).episodes);
    }

    const isSame = (other: Episode): boolean => other.rule === rule && seriesKey(other.labels) === seriesKey(labels);
    const isActive = (other: Episode): boolean =>
      other.pendingMs <= pendingMs + rule.intervalMs && (other.resolvedMs ?? Infinity) > pendingMs;
    return !replays.get(outage)!.some((other) => isSame(other) && isActive(other));
  };
}

const middleMs = ({ fromNs, untilNs }: Span): number => (fromNs + untilNs) / 2 / MS;

/**
 * When each series shows the end of an outage. That is when its target comes back, in the outage's second half or
 * later, or for a counter of new leaders, the election at the outage's end. A target that comes back earlier, as in a
 * crash loop, is part of the outage.
 */
function recoveryOf(store: SeriesStore, outage: Span): RecoveryTime {
  const fromMs = middleMs(outage);
  const backAt = new Map<string, number>();
  const noteReturn = ({ labels }: StoredSeries, timeMs: number | undefined): void => {
    const instance = labels.get("instance") ?? "";
    if (timeMs !== undefined) backAt.set(instance, Math.min(timeMs, backAt.get(instance) ?? Infinity));
  };

  for (const series of store.series("process_start_time_seconds")) {
    const startsMs = series.values.map((seconds) => Math.floor(seconds * 1_000));
    noteReturn(
      series,
      startsMs.find((ms) => ms >= fromMs),
    );
  }
  for (const series of store.series("up")) {
    const { times, values } = series;
    const comesUp = (index: number): boolean => values[index] === 1 && values[index - 1] === 0;
    noteReturn(
      series,
      times.find((_, index) => comesUp(index) && times[index - 1]! >= fromMs),
    );
  }

  const electedMs = Math.max(fromMs, outage.untilNs / MS - REDIRECT_MS);
  return ({ labels }) => {
    const backMs = backAt.get(labels.get("instance") ?? "");
    return FAILOVER_COUNTERS.includes(labels.get(NAME) ?? "") ? Math.min(electedMs, backMs ?? Infinity) : backMs;
  };
}

/**
 * The series as if nothing had changed from `cutMs` on: it repeats its last value, or stays stale (without samples).
 */
function frozenFrom(cutMs: number | undefined, series: StoredSeries, intervalMs: number, endMs: number): StoredSeries {
  if (cutMs === undefined) return series;
  const kept = countUpTo(series.times, cutMs - 1);
  const times = series.times.slice(0, kept);
  const values = series.values.slice(0, kept);
  const staleTimes = series.staleTimes.filter((timeMs) => timeMs < cutMs);

  const lastMs = times.at(-1);
  const lastValue = values.at(-1)!;
  const isLive = lastMs !== undefined && lastMs > (staleTimes.at(-1) ?? -Infinity);
  if (isLive) {
    for (let timeMs = lastMs + intervalMs; timeMs <= endMs; timeMs += intervalMs) {
      times.push(timeMs);
      values.push(lastValue);
    }
  }
  return { ...series, times, values, staleTimes };
}
