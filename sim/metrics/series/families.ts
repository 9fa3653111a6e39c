/** The metric families that a run exposes: the built-in ones, and one for each metric that a protocol declares. */
import type { EventMetric } from "../../protocol/metric.ts";
import type { DeclaredMetrics } from "../declared.ts";

export interface Family {
  /** Its value is a virtual time in seconds. */
  readonly isInstant?: boolean;
  /** Without the suffixes `_total`, `_bucket`, `_count` and `_sum`. */
  readonly name: string;
  readonly type: "counter" | "gauge" | "histogram";
  readonly help: string;
  /** The upper bounds of a histogram's buckets. The default is {@link BUCKETS}. */
  readonly buckets?: readonly number[];
}

/** The usual upper bounds of a histogram's buckets, in seconds. */
export const BUCKETS = [
  0.001,
  0.0025,
  0.005,
  0.01,
  0.025,
  0.05,
  0.1,
  0.25,
  0.5,
  1,
  2.5,
  5,
  10,
  30,
  60,
  300,
  Infinity,
] as const;

const family = (name: string, type: Family["type"], help: string): Family => ({ name, type, help });

export const builtIn = {
  up: family("up", "gauge", "1 if the target was scraped, 0 if it was down or paused."),
  requests: family("requests", "counter", "Client operations that ended, with any outcome."),
  errors: family("request_errors", "counter", "Client operations that failed or timed out."),
  timeouts: family("request_timeouts", "counter", "Client operations that timed out."),
  duration: family("request_duration_seconds", "histogram", "The latency of operations that did not fail or time out."),
  inFlight: family("requests_in_flight", "gauge", "Client operations in progress."),
  started: { ...family("process_start_time_seconds", "gauge", "The virtual time of the last boot."), isInstant: true },
  served: family("node_requests", "counter", "Messages from clients that the node handled."),
  sent: family("messages_sent", "counter", "Messages sent."),
  received: family("messages_received", "counter", "Messages handled."),
  inbox: family("inbox_messages", "gauge", "Messages that wait for the node's CPU."),
  syncs: family("disk_syncs", "counter", "Completed disk syncs."),
  diskErrors: family("disk_errors", "counter", "Disk operations that returned an error."),
  isLeader: family("is_leader", "gauge", "1 if the node believes that it is the leader or primary."),
  leaderChanges: family("leader_changes", "counter", "Times that the node became leader or primary."),
  commitIndex: family("commit_index", "gauge", "The node's commit index."),
  followerLag: family("follower_lag_entries", "gauge", "The highest commit index of any node, minus this node's."),
} as const;

/** The names of a family's series. */
export function sampleNames({ name, type }: Family): string[] {
  if (type === "histogram") return [`${name}_bucket`, `${name}_count`, `${name}_sum`];
  return [type === "counter" ? `${name}_total` : name];
}

/** `consumer.lagTime` becomes `consumer_lag_time`. */
export const snakeCase = (name: string): string =>
  name
    .replace(/([a-z0-9])([A-Z])/g, "$1_$2")
    .replace(/[^A-Za-z0-9]+/g, "_")
    .replace(/^(?=\d)/, "_")
    .toLowerCase();

function typeOf({ field, unit, sum, gauge, kind }: EventMetric): Family["type"] {
  if (field === undefined) return "counter";
  if (gauge !== undefined || kind === "gauge") return "gauge";
  if (unit === "duration") return "histogram";
  return sum === true || kind === "amount" ? "counter" : "gauge";
}

function suffixOf({ field, unit }: EventMetric): string {
  if (field === undefined) return "";
  if (unit === "duration") return "_seconds";
  return unit === "bytes" ? "_bytes" : "";
}

/**
 * The family of each declared metric. A duration `consumer.lagTime` becomes `consumer_lag_time_seconds`. A name that is
 * already taken gets the prefix `protocol_`.
 */
export function declaredFamilies(declared: DeclaredMetrics = {}): Map<EventMetric, Family> {
  const namesOf = (named: Family): string[] => [named.name, ...sampleNames(named)];
  const taken = new Set(Object.values(builtIn).flatMap(namesOf));
  const families = new Map<EventMetric, Family>();
  for (const [name, metric] of Object.entries(declared)) {
    const type = typeOf(metric);
    const suffix = suffixOf(metric);
    const base = type === "counter" ? snakeCase(name).replace(/_total$/, "") : snakeCase(name);
    const help = metric.detects === undefined ? metric.summary : `The number of ${metric.event} events.`;
    let exposed = family(base.endsWith(suffix) ? base : `${base}${suffix}`, type, help);
    while (namesOf(exposed).some((used) => taken.has(used))) exposed = { ...exposed, name: `protocol_${exposed.name}` };
    for (const used of namesOf(exposed)) taken.add(used);
    families.set(metric, exposed);
  }
  return families;
}

export const allFamilies = (declared: DeclaredMetrics | undefined): Family[] => [
  ...Object.values(builtIn),
  ...declaredFamilies(declared).values(),
];
