/**
 * Finds the facts about operations and work that were not served, or served late, such as "12 of 400 writes timed out,
 * while n1 was down. All were first sent to n1". `explain/facts/service.ts` words them.
 *
 * Every export is the finder of the kind of fact with its name, and returns [] if the run has no such fact. A row is
 * an operation's position in the log. An unserved operation is one that a disruption of the type `unserved` lists.
 */
import { groupBy } from "../../data/group-by.ts";
import { sum } from "../../data/sum.ts";
import type { LateWork, Operations, Saturation } from "../../explain/facts/service.ts";
import { isBusyConsumer } from "../../explain/disruptions.ts";
import type { Qualifier } from "../../explain/facts/state.ts";
import { isReadOnly } from "../../metrics/operations.ts";
import { lengthOf } from "../../metrics/outages/outage.ts";
import type { Span } from "../../metrics/window.ts";
import type { FateLog } from "../../record/operations.ts";
import { observeMetrics } from "../metrics.ts";
import { isInTotalOutage } from "./outage.ts";
import { isUnfinished, periodOf, stateOfRows, unservedRows, type FactSources, type Finder } from "./sources.ts";

export { outage } from "./outage.ts";

/** Fewer operations may come from one client by chance. */
const LEAST_FOR_CLIENTS = 5;

/** All that were waiting when the run ended, if one of them was more than slow. */
export const unfinished: Finder<"unfinished"> = (sources) => {
  const { log, run } = sources;
  const { fates } = run.observer(observeMetrics).fold.downtime;
  const isStuck = (row: number): boolean => isUnfinished(log, row) && fates.of(row) !== "served";
  if (!unservedRows(sources).some(isStuck)) return [];

  // A long poll waits only once it is due.
  const isDue = (row: number): boolean => (log.duesNs.get(row) ?? 0) <= run.world.now;
  const waiting = allRows(log).filter((row) => isUnfinished(log, row) && isDue(row));
  if (waiting.length === 0) return [];

  // The sentence is about the end, so a node that was down earlier in their wait is no part of its state.
  const lastInstantNs = sources.result.virtualTimeNs - 1;
  return [figuresOf(sources, waiting, { fromNs: lastInstantNs, untilNs: lastInstantNs })];
};

/** Those that ended without an answer. The fact names their outcome if all had the same. */
export const failed: Finder<"failed"> = (sources) => {
  const { log } = sources;
  const failures = allRows(log).filter((row) => !log.isCompleted(row) && !isUnfinished(log, row));
  if (failures.length === 0) return [];

  const figures = figuresOf(sources, failures);
  for (const outcome of ["failed", "timedOut"] as const) {
    if (failures.every((row) => log.outcomeOf(row) === outcome)) return [{ ...figures, outcome }];
  }
  return [figures];
};

/** Only the most common pair of an operation's name and an error. */
export const refused: Finder<"refused"> = ({ log, watch, run, result }) => {
  const errorOf = (row: number): string => watch.errors.get(log.endEvents[row]!) ?? "";
  const refusals = allRows(log).filter(
    (row) => log.endings[row] === "refused" && !isBusyConsumer(log.names[row]!, result),
  );
  const byPair = groupBy(refusals, (row) => `${log.names[row]} ${errorOf(row)}`);
  const [mostCommon] = [...byPair.values()].sort((a, b) => b.length - a.length);
  if (mostCommon === undefined) return [];

  const operation = log.names[mostCommon[0]!]!;
  const error = errorOf(mostCommon[0]!);
  const meaning = run.scenario.protocol.refusals?.[error];
  return [{ count: mostCommon.length, of: countNamed(log, operation), operation, error, ...(meaning && { meaning }) }];
};

/** Unserved operations that completed in the end. */
export const slow: Finder<"slow"> = (sources) => {
  const { log, result } = sources;
  const delayed = unservedRows(sources).filter((row) => log.isCompleted(row) && !isUnfinished(log, row));
  if (delayed.length === 0) return [];

  // If an outage delayed most of them, its fact says more. A script has no such fact.
  if (!result.fates?.rules.isScript) {
    const inOutages = delayed.filter((row) => isInTotalOutage(sources, row));
    if (inOutages.length > delayed.length / 2) return [];
  }
  return [{ ...figuresOf(sources, delayed), slowestNs: longestWaitNs(log, delayed) }];
};

/** The highest median latency that one name of operation had in a `slower` disruption. */
export const slower: Finder<"slower"> = (sources) => {
  const candidates = [];
  for (const { disruption, rows } of sources.disrupted) {
    if (disruption.type !== "slower") continue;
    for (const median of disruption.medians) candidates.push({ median, rows });
  }
  const [highest] = candidates.sort((a, b) => b.median.ns - a.median.ns);
  if (highest === undefined) return [];

  const { median, rows } = highest;
  const slowed = rows.filter((row) => sources.log.names[row] === median.operation);
  return [{ count: slowed.length, ...median, ...stateOfRows(sources, slowed) }];
};

/** One fact for each kind of work, such as jobs or records. */
export const late: Finder<"late"> = ({ result: { disruptions = [] } }) => {
  const lateWork = disruptions.filter((disruption) => disruption.type === "work");
  // Work that needs no fault to be late is left to its balance. Without `needs`, that is not known.
  const afterFaults = lateWork.filter(({ needs }) => needs?.length !== 0);

  const facts: LateWork[] = [];
  for (const [noun, periods] of groupBy(afterFaults, (period) => period.noun)) {
    const count = sum(periods.map((period) => period.count));
    const slowestNs = Math.max(...periods.map((period) => period.slowestNs));
    facts.push({ count, noun, verb: periods[0]!.verb, slowestNs });
  }
  return facts;
};

/** One fact for each resource, with its longest period of saturation. */
export const saturated: Finder<"saturated"> = ({ result: { utilization = [] } }) => {
  const facts: Saturation[] = [];
  for (const { resource, of, saturated: periods = [] } of utilization) {
    const [longest] = periods.toSorted((a, b) => lengthOf(b) - lengthOf(a));
    if (longest !== undefined) facts.push({ count: periods.length, resource, of, ...longest });
  }
  return facts;
};

/** Faults on links that no message used. */
export const idleFault: Finder<"idleFault"> = ({ result: { disruptions = [] } }) => {
  const idle = disruptions.filter((disruption) => disruption.type === "served" && disruption.dropsNothing);
  return idle.length === 0 ? [] : [{ count: idle.length }];
};

/** Those that completed before the run ended. */
export const completed: Finder<"completed"> = ({ log, result }) => {
  const rows = allRows(log).filter((row) => log.isCompleted(row) && !log.late.has(row));
  if (rows.length === 0) return [];
  const figures = { count: rows.length, slowestNs: longestWaitNs(log, rows) };

  // Where reads could have been stale, this good news must not suggest that they were fresh.
  const hasReads = rows.some((row) => isReadOnly(log.names[row]!));
  const hasWrites = rows.some((row) => !isReadOnly(log.names[row]!));
  const couldBeStale = hasReads && hasWrites && log.names.includes("read");
  if (couldBeStale && result.metrics["staleness.share"] === null) return [{ ...figures, isUnmeasured: true }];
  return [figures];
};

/**
 * What every fact about operations states: how many of how many, and what they met, by default at any time.
 * There is at least one row.
 */
function figuresOf(sources: FactSources, rows: readonly number[], during?: Span): Operations {
  const { log } = sources;
  const operation = log.names[rows[0]!]!;
  const haveOneName = rows.every((row) => log.names[row] === operation);
  const share = haveOneName ? { operation, of: countNamed(log, operation) } : { of: log.length };

  const qualifier = qualifierOf(sources, rows);
  return { count: rows.length, ...share, ...stateOfRows(sources, rows, during), ...(qualifier && { qualifier }) };
}

/** What sets these operations apart: they all went to absent nodes first, or else came from only some clients. */
function qualifierOf(sources: FactSources, rows: readonly number[]): Qualifier | undefined {
  const { log, run, conditions } = sources;
  // A qualifier would suggest that other nodes or clients were served.
  if (rows.every((row) => isInTotalOutage(sources, row))) return undefined;

  const nameOf = (endpoint: number): string => run.world.nameOf(endpoint);
  const wentToAbsentNode = (row: number): boolean => conditions.isAbsent(nameOf(log.targets[row]!), periodOf(log, row));
  if (rows.length > 1) {
    const targets = distinguishingEndpoints(log.targets, rows);
    if (targets && rows.every(wentToAbsentNode)) return { type: "firstSentTo", names: targets.map(nameOf) };
  }

  if (rows.length >= LEAST_FOR_CLIENTS) {
    const clients = distinguishingEndpoints(log.clients, rows);
    if (clients) return { type: "clients", names: clients.map(nameOf) };
  }
  return undefined;
}

/** The endpoints that these rows have in a column of the log. Undefined if a row has none, or the run has no others. */
function distinguishingEndpoints(column: readonly number[], rows: readonly number[]): number[] | undefined {
  const endpoints = new Set(rows.map((row) => column[row]!));
  if (endpoints.has(-1)) return undefined;

  const hasOthers = column.some((endpoint) => endpoint >= 0 && !endpoints.has(endpoint));
  return hasOthers ? [...endpoints] : undefined;
}

const allRows = (log: FateLog): number[] => log.rowsBetween(0);

const countNamed = (log: FateLog, operation: string): number => log.names.filter((name) => name === operation).length;

function longestWaitNs(log: FateLog, rows: readonly number[]): number {
  let longestNs = 0;
  for (const row of rows) longestNs = Math.max(longestNs, log.waitOf(row));
  return longestNs;
}
