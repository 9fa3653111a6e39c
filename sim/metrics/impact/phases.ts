/**
 * Divides the operations into those before, during and after each group of faults, and counts them.
 *
 *     time       ──────────┤ group 1 ├──────────────┤ group 2 ├──────────
 *     group 1      before     during      after
 *     group 2                             before       during     after
 *
 * An operation counts as `during` if a fault was active while it was pending. One that met several faults belongs to
 * the last that began before its deadline. It is `blocked` instead if it succeeded only after that fault, at whose end
 * it had waited for over a second, and longer than any recent success of its kind.
 */
import { countBelow } from "../../data/count-below.ts";
import { quantileOf, type FateLog } from "../../record/operations.ts";
import type { Fates } from "../fates/fates.ts";
import type { Span } from "../window.ts";
import type { FaultGroup } from "./groups.ts";
import type { OperationImpact, Phase, PhaseFigures } from "./record.ts";

/** The operations of each phase, as rows of a `FateLog`. */
export type PhaseRows = Record<Phase | "blocked", number[]>;

/** A time in which at least one fault of a group was active. */
interface ActivePeriod extends Span {
  /** The phases of its group. */
  readonly phases: PhaseRows;
  /** The operations that succeeded before it ended. */
  readonly successes: number[];
  /** By the operation's name: the cached result of `slowestRecentSuccessNs`. */
  readonly slowestRecentNs: Map<string, number>;
}

/** At least so many successes count as recent. */
const MIN_RECENT = 10;

/** Returns the phases of each group. */
export function rowsByPhase(fates: Fates, rows: readonly number[], groups: readonly FaultGroup[]): PhaseRows[] {
  const { log } = fates;
  const phasesByGroup = groups.map((): PhaseRows => ({ before: [], during: [], after: [], blocked: [] }));
  const periods = groups.flatMap((group, index) => activePeriodsOf(group, phasesByGroup[index]!));
  if (periods.length === 0) return phasesByGroup;
  const startsNs = periods.map(({ fromNs }) => fromNs);

  // In order of their ends, so that a fault's successes are known before the operations that outlasted it.
  for (const row of rows.toSorted((a, b) => log.endsNs[a]! - log.endsNs[b]!)) {
    const endOrDeadlineNs = Math.min(log.endsNs[row]!, log.waitsFromNs(row) + fates.deadlineNs(row));
    const periodsBegun = countBelow(startsNs, endOrDeadlineNs + 1);
    const previous = periods[periodsBegun - 1];
    const next = periods[periodsBegun];

    if (previous !== undefined && wasPendingIn(previous, row, log)) addToPeriod(previous, row, fates);
    else if (next !== undefined && wasPendingIn(next, row, log)) addToPeriod(next, row, fates);
    else if (previous !== undefined) previous.phases.after.push(row);
    else phasesByGroup[0]!.before.push(row);
  }

  // A later group's `before` is the previous group's last phase.
  for (let index = 1; index < groups.length; index += 1) {
    const previous = phasesByGroup[index - 1]!;
    const neverEnded = groups[index - 1]!.untilNs === Infinity;
    phasesByGroup[index]!.before = neverEnded ? previous.during : previous.after;
  }
  return phasesByGroup;
}

const activePeriodsOf = ({ spans }: FaultGroup, phases: PhaseRows): ActivePeriod[] =>
  spans.map((span) => ({ ...span, phases, successes: [], slowestRecentNs: new Map() }));

const wasPendingIn = ({ fromNs, untilNs }: Span, row: number, log: FateLog): boolean =>
  log.startsNs[row]! < untilNs && fromNs <= log.endsNs[row]!;

function addToPeriod(period: ActivePeriod, row: number, fates: Fates): void {
  const hasSucceeded = fates.log.isCompleted(row);
  const endedInPeriod = fates.log.endsNs[row]! < period.untilNs;
  if (hasSucceeded && endedInPeriod) period.successes.push(row);

  const isBlocked = hasSucceeded && !endedInPeriod && waitedUnusuallyLong(period, row, fates);
  if (isBlocked) period.phases.blocked.push(row);
  else period.phases.during.push(row);
}

/** Only the wait within the period counts. */
function waitedUnusuallyLong(period: ActivePeriod, row: number, { log, floors }: Fates): boolean {
  const waitedNs = period.untilNs - Math.max(log.waitsFromNs(row), period.fromNs);
  if (waitedNs <= floors.partialNs) return false;

  const name = log.names[row]!;
  const { slowestRecentNs, successes } = period;
  if (!slowestRecentNs.has(name)) slowestRecentNs.set(name, slowestRecentSuccessNs(log, successes, name));
  return waitedNs > slowestRecentNs.get(name)!;
}

/** The highest latency in the last quarter of the successes. An early failover says nothing about a fault's end. */
function slowestRecentSuccessNs(log: FateLog, successes: readonly number[], name: string): number {
  const named = successes.filter((row) => log.names[row] === name);
  named.sort((a, b) => log.startsNs[a]! - log.startsNs[b]!);
  const recentCount = Math.max(MIN_RECENT, Math.floor(named.length / 4));
  return log.latenciesOf(named.slice(-recentCount)).at(-1) ?? 0;
}

export const filterRows = (rows: PhaseRows, keeps: (row: number) => boolean): PhaseRows => ({
  before: rows.before.filter(keeps),
  during: rows.during.filter(keeps),
  after: rows.after.filter(keeps),
  blocked: rows.blocked.filter(keeps),
});

/** The counts and latencies of each phase. There is one result for each name of an operation, in alphabetical order. */
export function countOperations(fates: Fates, rows: PhaseRows, measuresStaleness: boolean): OperationImpact[] {
  const { log } = fates;
  const names = new Set<string>();
  for (const phaseRows of Object.values(rows)) {
    for (const row of phaseRows) names.add(log.names[row]!);
  }

  return [...names].sort().map((operation) => {
    const { before, during, after, blocked } = filterRows(rows, (row) => log.names[row] === operation);
    const hasStaleness = measuresStaleness && operation === "read";
    return {
      operation,
      before: countPhase(fates, before, 0, hasStaleness),
      during: countPhase(fates, during, blocked.length, hasStaleness),
      after: countPhase(fates, after, 0, hasStaleness),
    };
  });
}

/** `blocked` is a number of further operations, which are not in `rows`. */
function countPhase(fates: Fates, rows: readonly number[], blocked: number, hasStaleness: boolean): PhaseFigures {
  const { log } = fates;
  const lags = hasStaleness ? rows.flatMap((row) => log.lags.get(row) ?? []) : [];
  let staleNs = 0;
  for (const { ns } of lags) staleNs = Math.max(staleNs, ns);

  const delayed = rows.filter((row) => fates.of(row) === "delayed").length;
  const latencies = log.latenciesOf(rows.filter((row) => log.isCompleted(row)));
  return {
    operations: rows.length + blocked,
    succeeded: latencies.length,
    refused: rows.filter((row) => log.endings[row] === "refused").length,
    blocked,
    stale: hasStaleness ? lags.length : null,
    ...(lags.length > 0 && { staleNs }),
    ...(delayed > 0 && { delayed }),
    latency: summarizeLatencies(latencies),
  };
}

function summarizeLatencies(sorted: Float64Array): PhaseFigures["latency"] {
  if (sorted.length === 0) return null;
  return { p50Ns: quantileOf(sorted, 0.5), p99Ns: quantileOf(sorted, 0.99), maxNs: quantileOf(sorted, 1) };
}

/**
 * How many operations during a fault took over 100 ms, and twice as long as any of their kind before the first fault.
 */
export function countSlow(fates: Fates, rows: PhaseRows, ofFirstFault: readonly OperationImpact[]): number {
  const { log, floors } = fates;
  const usualMaximaNs = new Map(ofFirstFault.map(({ operation, before }) => [operation, before.latency?.maxNs ?? 0]));

  const isSlow = (row: number): boolean => {
    const usualMaxNs = usualMaximaNs.get(log.names[row]!) ?? 0;
    return log.waitOf(row) > Math.max(fates.slowNs(row, floors.totalNs), 2 * usualMaxNs);
  };
  return [...rows.during, ...rows.blocked].filter(isSlow).length;
}
