/**
 * Decides how well a run supports an expectation on a metric, such as `latency.p99 < 50ms`. That expectation is a
 * `Claim`.
 *
 * A value can meet a limit only because the run did not test it: latency looks low if the operations that an outage
 * blocked never completed. So each claim gets `Evidence`, which has
 *
 * - a count of what the metric examined;
 * - a `gap`, if the metric could not see something that might violate the claim;
 * - a `warning`, if the metric may not mean what the user expects.
 *
 * The helpers below each return the text of one gap or warning, or undefined if it does not apply to the run.
 */
import type { Evidence } from "../check/evidence.ts";
import { formatInstant } from "../text/times.ts";
import { formatCount, formatDuration } from "../text/units.ts";
import type { Claim, RunEnd } from "./kinds/gaps.ts";
import type { MetricInfo } from "./metric.ts";
import type { Tally } from "./operations.ts";
import { type OutageFloors, lengthOf, type Outage } from "./outages/outage.ts";
import { percentileIn, samplesNeeded } from "./percentiles.ts";

/** What a run's metrics know about their own limits. */
export interface Observed {
  /** By name of operation: how many were invoked, completed, and so on. */
  readonly tallies: ReadonlyMap<string, Tally>;
  readonly outages: readonly Outage[];
  readonly floors: OutageFloors;
  readonly events: number;
  /** When an operation last started or ended. */
  readonly lastOperationNs: number;
  readonly end: RunEnd;
}

/** `fromSource`: what the metric's source says of its samples, if it keeps track of them. */
export function metricEvidence(claim: Claim, info: MetricInfo, observed: Observed, fromSource?: Evidence): Evidence {
  const evidence = fromSource ?? defaultEvidence(claim, info, observed);

  const gauge = info.samplesOf;
  if (gauge !== undefined) {
    const warning = `${claim.metric} is the number of samples of a gauge, not of items; use ${gauge}.last or ${gauge}.max`;
    return { ...evidence, warning };
  }

  // One sample is enough to prove a lower bound, except on availability.
  if (!claim.isUpperBound) {
    return info.kind === "availability" ? { ...evidence, gap: withoutClients(observed) } : evidence;
  }
  if (evidence.gap !== undefined) return evidence;

  if (info.kind === "latency") return { ...evidence, gap: notServingGap(observed) };
  if (info.kind === "outage") {
    const gap = unfinished(info, observed) ?? withoutClients(observed);
    const warning = info.scope === "all" ? partialOutageWarning(claim, observed) : undefined;
    return { ...evidence, gap, warning };
  }

  const needsLoad = info.needsLoad === true && observed.end.servesClients;
  let gap = needsLoad ? notServingGap(observed) : undefined;
  if (countsBadEvents(claim, info)) gap ??= noWorkGap(info, observed);
  return { ...evidence, gap };
}

/** What a metric examined, judged only by its kind. */
function defaultEvidence({ isUpperBound }: Claim, info: MetricInfo, { tallies, events }: Observed): Evidence {
  const ofEvents = { count: events, noun: "event" };
  // “No operation was invoked” is a finding even without operations. “No operation failed” is not.
  if (isUpperBound && info.isHarmful !== true) return ofEvents;

  switch (info.kind) {
    case "operations":
    case "availability":
    case "outage":
      return { count: countOperations(tallies, "invoked"), noun: "operation" };
    case "latency":
    case "staleness":
    case "durability":
      return { count: countOperations(tallies, "completed", info.operation), noun: "completed operation" };
    default:
      return ofEvents;
  }
}

/** `onlyName` restricts the count to one operation, as for `latency.read.p99`. */
function countOperations(tallies: Observed["tallies"], field: "invoked" | "completed", onlyName?: string): number {
  let total = 0;
  for (const [name, tally] of tallies) {
    if (onlyName === undefined || name === onlyName) total += tally[field];
  }
  return total;
}

/** The evidence for a slice's metric. `untilNs` ends the slice's period, and what happens later does not concern it. */
export function sliceEvidence(
  count: number,
  untilNs: number | undefined,
  { endNs }: RunEnd,
  wholeRun: Evidence,
): Evidence {
  if (untilNs === undefined) return { count, noun: "operation", gap: wholeRun.gap };
  const gap = endNs < untilNs ? `the run ended at ${formatInstant(endNs)}, before the slice did` : undefined;
  return { count, noun: "operation", gap };
}

/** A warning. With fewer than 100 samples, the 99th percentile is just the maximum, and usually too low. */
export function tooFewSamples(name: string, count: number): string | undefined {
  const percentile = percentileIn(name) ?? "p50";
  const needed = percentile === "p50" ? 0 : samplesNeeded(percentile);
  if (count === 0 || count >= needed) return undefined;
  return `${name} needs at least ${formatCount(needed)} operations, but has only ${formatCount(count)}`;
}

function countsBadEvents({ limit }: Claim, { kind, unit, isHarmful, work }: MetricInfo): boolean {
  // A gauge that must stay at zero is such a count too. With a higher limit, it measures the backlog itself.
  const mustStayZero = kind === "level" && unit === "count" && limit <= 1;
  const isCount = kind === "events" || kind === "endings" || mustStayZero;
  return isCount && (isHarmful === true || work !== undefined);
}

/** Nothing goes wrong in work that is not done. */
function noWorkGap({ work }: MetricInfo, { end, tallies }: Observed): string | undefined {
  if (work !== undefined && end.work?.includes(work) === false) return `the scenario has no ${work} to process`;
  if (end.undone !== undefined) return end.undone;

  const isIdle = end.servesClients && countOperations(tallies, "invoked") === 0;
  return isIdle ? "no client invoked an operation" : undefined;
}

/** A backlog or a delay says nothing about a system that is not serving. */
function notServingGap(observed: Observed): string | undefined {
  if (countOperations(observed.tallies, "completed") === 0) return "no operation completed in this run";

  const outage = openOutage(observed);
  const endsInTotalOutage = outage?.scope === "all" && lengthOf(outage) >= observed.floors.partialNs;
  return endsInTotalOutage ? neverEnded(outage) : withoutClients(observed);
}

/**
 * The gap of a run whose clients fell silent during a fault. Clients that are down invoke nothing, so nothing fails.
 */
export function withoutClients({ tallies, lastOperationNs, end, floors }: Observed): string | undefined {
  const meanIntervalNs = lastOperationNs / countOperations(tallies, "invoked");
  const silenceNs = end.workloadEndNs - lastOperationNs;
  const isUnusuallyLong = silenceNs > Math.max(floors.partialNs, 10 * meanIntervalNs);
  if (!end.isFaultActive || !isUnusuallyLong) return undefined;
  return `no client started an operation after ${formatInstant(lastOperationNs)}`;
}

/** The gap of a run that ends during an outage which this metric measures. */
export function unfinished({ scope }: MetricInfo, observed: Pick<Observed, "outages">): string | undefined {
  const outage = openOutage(observed);
  if (outage === undefined) return undefined;
  const isInScope = scope === undefined || outage.scope === "all" || outage.scope === scope;
  return isInScope ? neverEnded(outage) : undefined;
}

const openOutage = ({ outages }: Pick<Observed, "outages">): Outage | undefined =>
  outages.findLast(({ isOpen }) => isOpen);

const neverEnded = ({ fromNs }: Outage): string =>
  `the outage that started at ${formatInstant(fromNs)} lasted until the end of the run`;

/** `unavailable.longest` leaves out partial outages, also those that precede or follow a total one. */
function partialOutageWarning({ metric, limit }: Claim, { outages }: Observed): string | undefined {
  const overLimit = outages.filter((outage) => lengthOf(outage) > limit);
  const [longest] = overLimit.sort((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined) return undefined;

  const length = formatDuration(lengthOf(longest));
  const ending = longest.isOpen ? " that never ended" : "";
  return `${metric} leaves out a partial outage of ${length}${ending}; to limit that, use unavailable.total`;
}
