/** Cuts a run at each start and end of a fault, and assigns each operation to one of the resulting stretches. */
import { countBelow } from "../../data/count-below.ts";
import { groupBy } from "../../data/group-by.ts";
import type { FaultSpan } from "../../record/faults.ts";
import type { FateLog } from "../../record/operations.ts";
import type { Fates } from "../fates/fates.ts";
import type { Harm } from "./disruption.ts";

interface FaultChange {
  readonly fromNs: number;
  readonly event: number;
  readonly startsFault: boolean;
}

/** The time from one change of the faults to the next. */
export interface Stretch extends FaultChange {
  /** Its operations, as rows of the `FateLog`, in ascending order. */
  readonly rows: number[];
}

/** It has only the harmed operations. */
export type HarmsByRow = ReadonlyMap<number, Harm>;

/** So many operations show the latency just before a change. */
const RECENT = 20;

/** 0 for an empty list. */
export const highestOf = (values: readonly number[]): number => values.reduce((a, b) => Math.max(a, b), 0);

/** The first stretch is the time before any fault. */
export function stretchesOf(fates: Fates): Stretch[] {
  const { log, record, floors } = fates;
  const changes = [{ fromNs: 0, event: 0, startsFault: false }, ...changesOf(record.faults.effective)];
  const stretches = changes.map((change): Stretch => ({ ...change, rows: [] }));
  const startsNs = stretches.map(({ fromNs }) => fromNs);
  // By stretch: how long an operation could normally be in flight just before it.
  const usualFlightsNs = startsNs.map((startNs) => Math.max(floors.totalNs, 2 * recentLatencyNs(log, startNs)));

  for (let row = 0; row < log.length; row += 1) {
    const nextIndex = countBelow(startsNs, log.startsNs[row]! + 1);
    const next = stretches[nextIndex];

    // An operation that was merely in flight when a fault began belongs to that fault. One that was overdue does not.
    const usualWaitNs = Math.min(fates.deadlineNs(row), fates.slowNs(row, usualFlightsNs[nextIndex] ?? 0));
    const usualEndNs = Math.min(log.endsNs[row]!, log.waitsFromNs(row) + usualWaitNs);
    const metNextFault = next !== undefined && next.startsFault && next.fromNs < usualEndNs;

    const stretch = metNextFault ? next : stretches[nextIndex - 1]!;
    stretch.rows.push(row);
  }
  return stretches;
}

/**
 * The starts and ends of the faults, in order. Those at one instant are one change, which has the event of the last.
 */
function changesOf(faults: readonly FaultSpan[]): FaultChange[] {
  const changes: FaultChange[] = [];
  for (const { fromNs, event, untilNs, endEvent } of faults) {
    changes.push({ fromNs, event, startsFault: true });
    if (untilNs < Infinity) changes.push({ fromNs: untilNs, event: endEvent, startsFault: false });
  }
  changes.sort((a, b) => a.event - b.event);

  const byInstant = groupBy(changes, ({ fromNs }) => fromNs);
  return [...byInstant.values()].map((simultaneous) => ({
    ...simultaneous.at(-1)!,
    startsFault: simultaneous.some(({ startsFault }) => startsFault),
  }));
}

/** The median of the successes among the last operations before a time. An earlier fault may have raised it. */
function recentLatencyNs(log: FateLog, atNs: number): number {
  const firstRecentRow = countBelow(log.startsNs, atNs) - RECENT;
  const recent = log.rowsBetween(log.startsNs[firstRecentRow] ?? 0, atNs);
  const latencies = log.latenciesOf(recent.filter((row) => log.isCompleted(row) && log.endsNs[row]! < atNs));
  return latencies[Math.floor(latencies.length / 2)] ?? 0;
}
