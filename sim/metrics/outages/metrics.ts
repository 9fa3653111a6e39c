/** Availability and outages as metrics. */
import { MIN_AFFECTED } from "../../trace/outage.ts";
import type { MetricInfo, MetricMoment, MetricValues } from "../metric.ts";
import { lengthOf, MIN_PARTIAL_NS, type Outage } from "./outage.ts";
import type { OutageTracker } from "./tracker.ts";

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
  "unavailable.total": harm("The total length of all outages, including partial ones."),
  "unavailable.worstClient": harm("Like unavailable.longest, for the operations of a single client."),
  "unavailable.reads": harm("Like unavailable.longest, for read-only operations.", "reads"),
  "unavailable.writes": harm("Like unavailable.longest, for operations that change data.", "writes"),
} as const satisfies Record<string, MetricInfo>;

const SCOPES = new Map<string, Parameters<OutageTracker["clockOf"]>[0]>([
  ["unavailable.longest", "all"],
  ["unavailable.worstClient", "client"],
  ["unavailable.reads", "reads"],
  ["unavailable.writes", "writes"],
]);

export function availabilityValues(tracker: OutageTracker, outages: readonly Outage[], nowNs: number): MetricValues {
  const values: MetricValues = {
    "unavailable.total": tracker.invoked === 0 ? null : outages.reduce((sum, outage) => sum + lengthOf(outage), 0),
  };
  for (const [name, scope] of SCOPES) values[name] = tracker.clockOf(scope, nowNs)?.longestNs(nowNs) ?? null;
  return values;
}

/** One of these metrics over the whole run. `outages` includes those of the warm-up. */
export function valueWithWarmup(
  metric: string,
  tracker: OutageTracker,
  outages: readonly Outage[],
  nowNs: number,
): number | undefined {
  if (metric === "unavailable.total") return outages.reduce((sum, outage) => sum + lengthOf(outage), 0);
  const scope = SCOPES.get(metric);
  return scope && tracker.longestWithWarmupNs(scope, nowNs);
}

/** Why a metric is a lower bound if its own wait never ended. That wait may be the end of a longer, partial outage. */
export function openWait(metric: string, tracker: OutageTracker, nowNs: number): string | undefined {
  const scope = SCOPES.get(metric);
  const clock = scope && tracker.clockOf(scope, nowNs);
  if (clock === undefined || clock.started < MIN_AFFECTED) return undefined;
  const isOpen = clock.unfinishedNs(nowNs) >= Math.max(MIN_PARTIAL_NS, clock.longestNs(nowNs));
  return isOpen ? "the longest time without a success never ended" : undefined;
}

/** The event with which the wait behind one of these metrics started. */
export function outageMoment(
  metric: string,
  tracker: OutageTracker,
  outages: readonly Outage[],
  nowNs: number,
): MetricMoment | undefined {
  const scope = SCOPES.get(metric);
  if (scope !== undefined) return tracker.clockOf(scope, nowNs)?.longestBegan(nowNs);
  const [first] = outages;
  return first && { event: first.event, timeNs: first.fromNs };
}
