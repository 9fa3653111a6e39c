/** The evidence behind any metric: what it examined, and what it could not see. Times are nanoseconds. */
import type { Evidence } from "../check/evidence.ts";
import { formatInstant } from "../explain/times.ts";
import { countOf, formatCount, formatDuration } from "../explain/units.ts";
import type { OpenIntervals } from "./kinds/figure.ts";
import { isOverdue, openText, type Claim, type RunEnd } from "./kinds/gaps.ts";
import type { MetricInfo } from "./metric.ts";
import type { Tally } from "./operations.ts";
import { lengthOf, MIN_PARTIAL_NS, type Outage } from "./outages/outage.ts";

/** What a run's metrics know about their own limits. */
export interface Observed {
  /** By name of operation. */
  readonly tallies: ReadonlyMap<string, Tally>;
  readonly outages: readonly Outage[];
  readonly events: number;
  /** When an operation last started or ended. */
  readonly lastOperationNs: number;
  readonly end: RunEnd;
}

const QUANTILES: { readonly [statistic: string]: number } = { p50: 0.5, mean: 0.5, p95: 0.95, p99: 0.99, p999: 0.999 };

/** `own`: what the metric's source says of its samples, if it keeps track of them. */
export function metricEvidence(claim: Claim, info: MetricInfo, observed: Observed, own?: Evidence): Evidence {
  const { metric, isUpperBound } = claim;
  const evidence = own ?? defaultEvidence(claim, info, observed);
  if (metric === "availability" && !isUpperBound) return { ...evidence, gap: withoutClients(observed) };
  if (!isUpperBound || evidence.gap !== undefined) return evidence;
  if (metric.startsWith("latency.")) return { ...evidence, gap: censored(metric, observed) ?? withoutLoad(observed) };
  if (/^(unavailable|faults\.(unavailable|recovery))\./.test(metric))
    return {
      ...evidence,
      gap: unfinished(metric, observed) ?? withoutClients(observed),
      warning: partial(claim, observed),
    };
  return info.needsLoad === true && observed.end.servesClients ? { ...evidence, gap: withoutLoad(observed) } : evidence;
}

/** For a metric that measures intervals, some of which may be open. */
export function intervalEvidence(count: number, open: OpenIntervals | undefined, { isUpperBound }: Claim): Evidence {
  const text = open !== undefined && isOverdue(open) ? openText(open) : undefined;
  return { count, noun: "interval", [isUpperBound ? "gap" : "note"]: text };
}

function defaultEvidence({ metric, isUpperBound }: Claim, info: MetricInfo, { tallies, events }: Observed): Evidence {
  const isOfOperations = /^(operations|availability|unavailable|latency|staleness|writes\.lost|slo)\b/.test(metric);
  // “No operation was invoked” is a finding, and “no operation failed” is none without operations.
  if (!isOfOperations || (isUpperBound && info.isHarmful !== true)) return { count: events, noun: "event" };
  const [invoked, completed] = [total(tallies.values(), "invoked"), total(talliesOf(metric, tallies), "completed")];
  if (/^(latency|staleness|writes)\./.test(metric)) return { count: completed, noun: "completed operation" };
  return { count: invoked, noun: "operation" };
}

/** Those of the operation in `latency.read.p99`, or else all. */
function talliesOf(metric: string, tallies: Observed["tallies"]): Tally[] {
  const f = /^latency\.(.+)\.\w+$/.exec(metric)?.[1];
  return [...tallies].flatMap(([name, tally]) => (f === undefined || f === name ? [tally] : []));
}

const total = (tallies: Iterable<Tally>, field: keyof Tally): number =>
  [...tallies].reduce((sum, tally) => sum + tally[field], 0);

/** Latency covers completed operations. A percentile is unknown if it falls among those that timed out. */
function censored(metric: string, { tallies }: Observed): string | undefined {
  const own = talliesOf(metric, tallies);
  const [completed, timedOut] = [total(own, "completed"), total(own, "timedOut")];
  const quantile = QUANTILES[metric.slice(metric.lastIndexOf(".") + 1)] ?? 1;
  if (completed >= quantile * (completed + timedOut)) return undefined;
  return `it leaves out ${formatCount(timedOut)} of ${countOf(completed + timedOut, "operation")}, which never completed`;
}

const openOutage = ({ outages }: Observed): Outage | undefined => outages.findLast(({ isOpen }) => isOpen);

/** A backlog or a delay says nothing about a system that is not serving. */
function withoutLoad(observed: Observed): string | undefined {
  if (total(observed.tallies.values(), "completed") === 0) return "no operation completed in this run";
  const outage = openOutage(observed);
  if (outage?.scope !== "all" || lengthOf(outage) < MIN_PARTIAL_NS) return withoutClients(observed);
  return `the outage that started at ${formatInstant(outage.fromNs)} never ended`;
}

/** Clients that are down invoke nothing, so nothing fails. */
function withoutClients({ tallies, lastOperationNs, end }: Observed): string | undefined {
  const usualNs = lastOperationNs / total(tallies.values(), "invoked");
  const isIdle = end.isFaultActive && end.workloadEndNs - lastOperationNs > Math.max(MIN_PARTIAL_NS, 10 * usualNs);
  return isIdle ? `no client started an operation after ${formatInstant(lastOperationNs)}` : undefined;
}

function unfinished(metric: string, observed: Observed): string | undefined {
  const outage = openOutage(observed);
  if (outage === undefined) return undefined;
  const scope = { longest: "all", reads: "reads", writes: "writes", worstClient: outage.scope }[metric.slice(12)];
  const isCovered = scope === undefined || outage.scope === "all" || outage.scope === scope;
  return isCovered ? `the outage that started at ${formatInstant(outage.fromNs)} never ended` : undefined;
}

/** `unavailable.longest` leaves out partial outages, also those that precede or follow a total one. */
function partial({ metric, limit }: Claim, { outages }: Observed): string | undefined {
  if (metric !== "unavailable.longest") return undefined;
  const [outage] = outages.filter((one) => lengthOf(one) > limit).sort((a, b) => lengthOf(b) - lengthOf(a));
  if (outage === undefined) return undefined;
  const which = `a partial outage of ${formatDuration(lengthOf(outage))}${outage.isOpen ? " that never ended" : ""}`;
  return `${metric} leaves out ${which}; to limit that, use unavailable.total`;
}
