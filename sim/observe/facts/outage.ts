/**
 * Finds the fact "no write succeeded for 2.1s". Its length is a metric: `unavailable.longest`, or `unavailable.writes`
 * or `.reads` for those scopes. Every run has such a longest wait, so it is a fact only if it is significant: the
 * result lists an outage of that scope, or more consecutive operations were unserved than the surrounding error ratio
 * explains.
 */
import type { Outages } from "../../explain/facts/service.ts";
import { withBounds } from "../../metrics/bounds.ts";
import { kindOf } from "../../metrics/operations.ts";
import { floorsFor, MIN_OUTAGE_NS, overlapOf, type Outage } from "../../metrics/outages/outage.ts";
import { observeMetrics } from "../metrics.ts";
import { isUnfinished, periodOf, stateOfRows, unservedRows, type FactSources, type Finder } from "./sources.ts";

type Scope = Outages["scope"];

const metricOf = (scope: Scope): string => `unavailable.${scope === "all" ? "longest" : scope}`;

/** Fewer harmed operations say too little about the time between them. */
const LEAST_HARMED = 10;
/** A row of harmed operations that is at least this likely under scattered harm is no outage. */
const CHANCE = 0.001;

/** At most one fact for each scope. */
export const outage: Finder<"outage"> = (sources) => {
  // Between the steps of a script nothing is sent, so the length of an outage says little there.
  if (sources.result.fates?.rules.isScript) return [];
  return (["all", "writes", "reads"] as const).flatMap((scope) => longestOutage(scope, sources) ?? []);
};

/** Whether an operation overlaps an outage of all operations. */
export function isInTotalOutage({ log, result: { outages = [] } }: FactSources, row: number): boolean {
  const { fromNs, untilNs } = periodOf(log, row);
  return outages.some((listed) => listed.scope === "all" && fromNs <= listed.untilNs && untilNs >= listed.fromNs);
}

function longestOutage(scope: Scope, sources: FactSources): Outages | undefined {
  const { run, result, log } = sources;
  const { fold } = run.observer(observeMetrics);
  const longestWaitNs = (of: Scope): number => withBounds(result)[`${metricOf(of)}Ns`] ?? 0;
  const lengthNs = longestWaitNs(scope);
  const beganNs = fold.momentOf(metricOf(scope))?.timeNs;
  if (beganNs === undefined) return undefined;

  // The metrics leave out the warm-up.
  const fromNs = Math.max(beganNs, fold.warmupEndNs);
  const wait = { fromNs, untilNs: fromNs + lengthNs };
  const isInScope = (row: number): boolean => scope === "all" || kindOf(log.names[row]!) === scope;
  const harmed = unservedRows(sources).filter(
    (row) => isInScope(row) && log.endsNs[row]! > fromNs && log.startsNs[row]! < wait.untilNs,
  );

  const listed = (result.outages ?? []).filter((candidate) => hasSilence(candidate, scope));
  if (listed.length === 0) {
    const isNoticeable = lengthNs >= floorsFor(result.fates?.rules.timeoutNs).totalNs;
    // When nothing succeeds, the writes wait a little longer than all operations do. That is the same outage.
    const isOwnOutage = scope === "all" || lengthNs > 2 * longestWaitNs("all");
    if (!isNoticeable || !isOwnOutage) return undefined;

    const inARow = harmed.filter((row) => log.startsNs[row]! >= fromNs);
    if (inARow.length < LEAST_HARMED || mayBeChance(inARow, isInScope, sources)) return undefined;
  }

  const isListed = listed.some((candidate) => overlapOf(candidate, wait) > 0);
  const isSuccess = (row: number): boolean => isInScope(row) && log.isCompleted(row) && !isUnfinished(log, row);
  const isOpen = !log.endsNs.some((endNs, row) => endNs > fromNs && isSuccess(row));
  // Its first operation may have been sent just before the fault, so its first instant would be too early.
  const beginning = { fromNs, untilNs: Math.min(wait.untilNs, fromNs + MIN_OUTAGE_NS), outage: wait };
  return {
    count: isListed ? listed.length : listed.length + 1,
    scope,
    fromNs,
    lengthNs,
    ...(isOpen && { isOpen }),
    ...stateOfRows(sources, harmed, beginning),
  };
}

/** If a fault harms half of 300 operations, ten in a row will be among them. This compares with their disruption. */
function mayBeChance(inARow: readonly number[], isInScope: (row: number) => boolean, sources: FactSources): boolean {
  const { log, disrupted } = sources;
  const { rows } = disrupted.find((found) => found.disruption.type === "unserved" && found.rows.includes(inARow[0]!))!;
  const isAround = (row: number): boolean => isInScope(row) && (row < inARow[0]! || row > inARow.at(-1)!);

  const sent = log.rowsBetween(log.startsNs[rows[0]!]!, log.startsNs[rows.at(-1)!]! + 1).filter(isAround).length;
  const harmed = rows.filter(isAround).length;
  // A few harmed operations at its edges belong to the outage, so they count as if as many more had been served.
  const share = harmed / (sent + inARow.length);
  const expectedRows = inARow.reduce((product) => product * share, sent);
  return expectedRows >= CHANCE;
}

/** An outage of a narrower scope may contain a time without any success. */
const hasSilence = (listed: Outage, scope: Scope): boolean =>
  listed.scope === scope || (scope === "all" && listed.silenceNs !== undefined);
