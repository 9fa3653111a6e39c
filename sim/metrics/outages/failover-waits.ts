/**
 * The waits of requests that were pending while a new leader was elected, from the last success to the next. At a low
 * rate, a short failover delays too few requests for an outage.
 */
import type { Fates } from "../fates/fates.ts";
import type { Outage } from "./outage.ts";

/** In order of time and without overlaps. */
export function failoverWaits(fates: Fates): Outage[] {
  const { log, floors } = fates;
  const { faults, leaders } = fates.record;
  const elections = leaders.filter(({ isElection, timeNs }) => isElection && timeNs >= faults.firstNs);
  if (elections.length === 0) return [];

  const rows = log.rowsBetween(0);
  const slowRows = rows.filter((row) => log.waitOf(row) > fates.slowNs(row, floors.totalNs));
  const successes = rows.filter((row) => log.isCompleted(row)).sort((a, b) => log.endsNs[a]! - log.endsNs[b]!);

  const waits: Outage[] = [];
  let successesBefore = 0;
  for (const { timeNs: electedNs } of elections) {
    while (successesBefore < successes.length && log.endsNs[successes[successesBefore]!]! < electedNs) {
      successesBefore += 1;
    }
    const waiting = slowRows.find((row) => log.waitsFromNs(row) <= electedNs && electedNs <= log.endsNs[row]!);
    if (waiting === undefined) continue;

    // The wait is cut to the time between the two successes around the election.
    const previousSuccess = successes[successesBefore - 1];
    const nextSuccess = successes[successesBefore] ?? waiting;
    const firstToEnd = log.endsNs[nextSuccess]! < log.endsNs[waiting]! ? nextSuccess : waiting;
    const fromNs = Math.max(log.waitsFromNs(waiting), previousSuccess === undefined ? 0 : log.endsNs[previousSuccess]!);
    const untilNs = log.endsNs[firstToEnd]!;

    const overlapsPrevious = fromNs < (waits.at(-1)?.untilNs ?? 0);
    if (untilNs - fromNs < floors.totalNs || untilNs <= faults.firstNs || overlapsPrevious) continue;

    const event = log.ids[waiting]!;
    const endEvent = Math.max(event, log.endEvents[firstToEnd]!);
    waits.push({ scope: "all", fromNs, untilNs, event, endEvent, isOpen: false, longestNs: untilNs - fromNs });
  }
  return waits;
}
