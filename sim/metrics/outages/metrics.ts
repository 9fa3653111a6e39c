/**
 * Availability and outages as metrics. `LongestWaits` has a clock for each scope (all operations, reads, writes, or one
 * client), which measures the longest time without a success. `Downtime` has the list of outages.
 */
import { maxOf } from "../../data/sum.ts";
import { MIN_AFFECTED } from "../../trace/outage.ts";
import type { MetricInfo, MetricMoment, MetricValues } from "../metric.ts";
import { outagesOrWaits, type Downtime } from "./downtime.ts";
import { lengthOf, totalOf } from "./outage.ts";
import type { LongestWaits, WaitScope } from "./waits.ts";

const harm = (summary: string, scope?: MetricInfo["scope"]): MetricInfo => ({
  unit: "duration",
  isHarmful: true,
  summary,
  ...(scope && { scope }),
});

export const availabilityMetrics = {
  availability: {
    unit: "ratio",
    kind: "availability",
    isWelcome: true,
    summary:
      "The share of operations that completed: (ok + mismatch + refused) / invoked. Timeouts and errors count against it. An operation that is pending at the end counts by how it would end.",
  },
  "unavailable.longest": harm(
    "The longest time in which no operation succeeded: from the first one that had to wait or failed until the next success, including any idle time between failures.",
    "all",
  ),
  "unavailable.total": harm(
    "The total length of all outages, including partial ones. If there is none, the time that requests waited for failovers.",
  ),
  "outages.longest": harm("The length of the longest outage, total or partial. 0 if there is none."),
  "outages.count": { unit: "count", isHarmful: true, summary: "The number of outages, total or partial." },
  "unavailable.worstClient": harm("Like unavailable.longest, for the operations of a single client."),
  "unavailable.reads": harm("Like unavailable.longest, for read-only operations.", "reads"),
  "unavailable.writes": harm("Like unavailable.longest, for operations that change data.", "writes"),
} as const satisfies Record<string, MetricInfo>;

const SCOPES = new Map<string, WaitScope>([
  ["unavailable.longest", "all"],
  ["unavailable.worstClient", "client"],
  ["unavailable.reads", "reads"],
  ["unavailable.writes", "writes"],
]);

export function availabilityValues(waits: LongestWaits, downtime: Downtime, nowNs: number): MetricValues {
  const values: MetricValues = {};
  for (const [name, scope] of SCOPES) values[name] = waits.clockOf(scope, nowNs)?.longestNs(nowNs) ?? null;
  if (downtime.fates.log.length === 0) return values;
  const { outages, unserved } = downtime;
  return {
    ...values,
    "unavailable.total": totalOf(outagesOrWaits(outages, downtime.waits)),
    "outages.longest": maxOf(outages, (outage) => lengthOf(outage), 0),
    "outages.count": outages.length,
    "operations.unserved": unserved,
  };
}

/** One of these metrics over the whole run. */
export function valueWithWarmup(
  metric: string,
  waits: LongestWaits,
  downtime: Downtime,
  nowNs: number,
): number | undefined {
  if (metric === "unavailable.total") return totalOf(outagesOrWaits(downtime.allOutages, downtime.allWaits));
  const scope = SCOPES.get(metric);
  return scope && waits.longestWithWarmupNs(scope, nowNs);
}

/**
 * The reason why a metric is only a lower bound, if its longest wait had not ended when the run did. Otherwise
 * undefined. That wait may be the end of a longer, partial outage.
 */
export function openWait(metric: string, waits: LongestWaits, { fates }: Downtime, nowNs: number): string | undefined {
  const scope = SCOPES.get(metric);
  const clock = scope && waits.clockOf(scope, nowNs);
  if (clock === undefined || clock.started < MIN_AFFECTED) return undefined;
  const isOpen = clock.unfinishedNs(nowNs) >= Math.max(fates.floors.partialNs, clock.longestNs(nowNs));
  return isOpen ? "the longest time without a success never ended" : undefined;
}

/** The event with which the wait behind one of these metrics started. */
export function outageMoment(
  metric: string,
  waits: LongestWaits,
  downtime: Downtime,
  nowNs: number,
): MetricMoment | undefined {
  const scope = SCOPES.get(metric);
  if (scope !== undefined) return waits.clockOf(scope, nowNs)?.longestBegan(nowNs);
  const [first] = outagesOrWaits(downtime.outages, downtime.waits);
  return first && { event: first.event, timeNs: first.fromNs };
}
