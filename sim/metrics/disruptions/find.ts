/**
 * Describes what clients saw between each change of the faults and the next. It blames no fault. Each result is a
 * `Disruption`: one line of the run's timeline, such as "12 of 40 writes failed".
 *
 * 1. Cut the run into stretches at each start and end of a fault (`stretches.ts`).
 * 2. Find the harmed operations: those that failed, were slow, or never ended.
 * 3. Group them into episodes, each of which is one `unserved` line (`episodes.ts`).
 * 4. Compare each stretch's successes with the baseline before the first fault: they may be slower, staler or refused
 *    more often (`symptoms.ts`). A fault that changed nothing gets a `served` line.
 *
 * A row is an operation's index in the `FateLog`.
 */
import { groupBy } from "../../data/group-by.ts";
import type { FateLog } from "../../record/operations.ts";
import type { Fates } from "../fates/fates.ts";
import type { Outage } from "../outages/outage.ts";
import type { Disrupted, Harm, Symptom } from "./disruption.ts";
import { unservedDisruptions } from "./episodes.ts";
import { highestOf, stretchesOf, type HarmsByRow, type Stretch } from "./stretches.ts";
import { findSymptoms, type Baseline, type SymptomRows } from "./symptoms.ts";

/** In order of time. `outages` includes those of the warm-up. */
export function findDisruptions(fates: Fates, outages: readonly Outage[], measuresStaleness: boolean): Disrupted[] {
  const { log, record } = fates;
  const stretches = stretchesOf(fates);
  const rowsBeforeFaults = stretches[0]!.rows;
  const baselineRows = rowsBeforeFaults.filter((row) => log.startsNs[row]! >= record.readyNs);
  const harms = findHarms(fates, rowsBeforeFaults, baselineRows, outages);

  const unserved = unservedDisruptions(fates, stretches, harms, outages);
  const degraded = disruptionsOfSuccesses(stretches, { fates, rows: baselineRows, measuresStaleness }, harms);
  return [...unserved, ...degraded].sort((a, b) => a.disruption.fromNs - b.disruption.fromNs);
}

/**
 * Step 2. A success is slow if it missed its deadline. In an outage, it is also slow if it took over 100 ms and four
 * times the usual latency. Elsewhere after a fault, it must in addition take twice the baseline's 90th percentile.
 */
function findHarms(
  fates: Fates,
  rowsBeforeFaults: readonly number[],
  baselineRows: readonly number[],
  outages: readonly Outage[],
): HarmsByRow {
  const { log, floors } = fates;
  const baselineP90sNs = p90sByName(baselineRows, log);
  const beforeFaults = new Set(rowsBeforeFaults);
  const inOutage = new Set(outages.flatMap(({ fromNs, untilNs }) => log.rowsBetween(fromNs, untilNs)));

  const slowFloorNs = (row: number): number => {
    if (inOutage.has(row)) return floors.totalNs;
    // A long poll waits on purpose, as does a dequeue for its next item. Only the deadline shows that they are slow.
    const isLongPoll = log.duesNs.has(row) || log.names[row] === "dequeue";
    if (beforeFaults.has(row) || isLongPoll) return Infinity;
    return Math.max(floors.totalNs, 2 * (baselineP90sNs.get(log.names[row]!) ?? 0));
  };

  const harms = new Map<number, Harm>();
  for (let row = 0; row < log.length; row += 1) {
    const limitNs = Math.min(fates.deadlineNs(row), fates.slowNs(row, slowFloorNs(row)));
    const fate = fates.of(row, limitNs);
    if (fate === "served" || fate === "inFlight") continue;

    const hasWaitedPastEnd = log.late.has(row) && (inOutage.has(row) || fates.of(row) !== "served");
    if (hasWaitedPastEnd || log.endings[row] === "pending") harms.set(row, "pending");
    else if (fate === "delayed") harms.set(row, "slow");
    else if (fate === "failed") harms.set(row, "failed");
    else harms.set(row, "unknown");
  }
  return harms;
}

/** By the operation's name: the 90th percentile of its successes' latencies. */
function p90sByName(rows: readonly number[], log: FateLog): Map<string, number> {
  const successes = rows.filter((row) => log.isCompleted(row));
  const p90sNs = new Map<string, number>();
  for (const [name, namedRows] of groupBy(successes, (row) => log.names[row]!)) {
    const latencies = log.latenciesOf(namedRows);
    p90sNs.set(name, latencies[Math.floor(0.9 * (latencies.length - 1))]!);
  }
  return p90sNs;
}

/** Step 4. */
function disruptionsOfSuccesses(stretches: readonly Stretch[], baseline: Baseline, harms: HarmsByRow): Disrupted[] {
  const { log } = baseline.fates;
  const disruptions: Disrupted[] = [];
  // The types of symptom since the latest fault began.
  const reportedTypes = new Set<Symptom["type"]>();

  for (let index = 1; index < stretches.length; index += 1) {
    const stretch = stretches[index]!;
    if (stretch.startsFault) reportedTypes.clear();

    const successes = stretch.rows.filter((row) => log.isCompleted(row));
    const symptoms = findSymptoms(successes, baseline, harms, reportedTypes);
    for (const { symptom } of symptoms) reportedTypes.add(symptom.type);

    const isUnaffected = symptoms.length === 0 && !stretch.rows.some((row) => harms.has(row));
    if (stretch.startsFault && isUnaffected && successes.length > 0) {
      const slowestNs = highestOf(successes.map((row) => log.waitOf(row)));
      symptoms.push({ symptom: { type: "served", sent: successes.length, slowestNs }, rows: successes });
    }

    const endNs = stretches[index + 1]?.fromNs ?? Infinity;
    for (const symptom of symptoms) disruptions.push(placeInTime(symptom, { stretch, endNs, successes }, log));
  }
  return disruptions;
}

interface StretchSuccesses {
  readonly stretch: Stretch;
  readonly endNs: number;
  readonly successes: readonly number[];
}

/** A line usually lasts from the start of its stretch until the last success of that stretch was sent. */
function placeInTime({ symptom, rows }: SymptomRows, within: StretchSuccesses, log: FateLog): Disrupted {
  const { stretch, endNs, successes } = within;

  // Stale reads may begin long after their fault, and end long before the next. The line spans the first to the last.
  if (symptom.type === "stale") {
    const span = repliesOf(rows, log);
    const readName = log.names[rows[0]!];
    const isInSpan = (row: number): boolean => log.endEvents[row]! >= span.event && log.endsNs[row]! <= span.untilNs;
    const reads = successes.filter((row) => log.names[row] === readName && isInSpan(row));
    return { disruption: { ...symptom, reads: reads.length, ...span }, rows };
  }

  const wereRefusedAfterStretch = symptom.type === "refused" && rows.every((row) => log.endsNs[row]! > endNs);
  if (wereRefusedAfterStretch) return { disruption: { ...symptom, ...repliesOf(rows, log) }, rows };

  const untilNs = Math.max(stretch.fromNs, log.startsNs[successes.at(-1)!]!);
  return { disruption: { ...symptom, fromNs: stretch.fromNs, untilNs, event: stretch.event }, rows };
}

/** The time from these operations' first reply to their last, and the event of the first. */
export function repliesOf(rows: readonly number[], { endEvents, endsNs }: FateLog) {
  const firstToEnd = rows.reduce((a, b) => (endEvents[b]! < endEvents[a]! ? b : a));
  const untilNs = highestOf(rows.map((row) => endsNs[row]!));
  return { fromNs: endsNs[firstToEnd]!, untilNs, event: endEvents[firstToEnd]! };
}
