/**
 * Suggests the metric that an unknown name means, by its words. Comparing letters would mislead: `writes.ok` is close
 * to `writes.lost`, but means `operations.ok`.
 */
import { isSliceable, splitSlice } from "../../metrics/slices.ts";
import { SERVICES } from "../services/config.ts";
import { wordsOf } from "./nearest-faults.ts";
import { COMMON_METRICS } from "../../metrics/index.ts";

/** Common names, and the metrics that they may mean. The first that the protocol has is suggested. */
const MEANINGS: readonly (readonly [names: string, metrics: string])[] = [
  ["latency responseTime", "latency.p50"],
  ["latency.read", "latency.read.p50"],
  ["latency.write latency.commit", "latency.write.p50 latency.p50"],
  ["downtime unavailability unavailable unavailable.time", "unavailable.total"],
  ["outage outage.time rto", "unavailable.longest"],
  [
    "available uptime successRate errorRate errors timeouts writes.failed reads.failed operations.failed writes.rejected",
    "availability",
  ],
  ["availability.write", "unavailable.writes"],
  ["availability.read", "unavailable.reads"],
  ["writes.ok reads.ok writes.acknowledged writes.acked writes.committed commits", "operations.ok"],
  ["dataLoss messages.lost records.lost durability rpo", "writes.lost"],
  ["conflicts updates.lost", "writes.discarded"],
  ["stale staleness reads.stale", "staleness.share"],
  ["writes.duplicated", "log.duplicates.count"],
  ["lag", "consumer.lag.max replication.lag.max follower.lag.max staleness.time.max"],
  ["replication.lag replica.lag", "replication.lag.max follower.lag.max staleness.time.max"],
  ["term term.max elections.count", "elections.started"],
  ["leader.elections", "leader.elections.count leader.changes"],
  ["falsePositives", "detection.falseAlarms"],
  ["detection.time", "detection.max faults.detection.max"],
  ["bytes bandwidth traffic network.bytes", "bytes.sent"],
  ["messages.total messages.count messages.perNode", "messages.sent"],
];

/** The same for `lostWrites` and `writes.lost`. */
const stems = (name: string): string =>
  wordsOf(name)
    .map((word) => word.replace(/s$/, ""))
    .sort()
    .join(" ");

/** One of the `known` metrics, with the name's slice (`@eu`) if it can have one. Undefined without a suggestion. */
export function metricMeant(name: string, known: readonly string[]): string | undefined {
  const { metric, slice } = splitSlice(name);
  const given = stems(metric);
  const [, usual = ""] =
    MEANINGS.find(([names]) => names.split(" ").some((candidate) => stems(candidate) === given)) ?? [];
  const meant =
    usual.split(" ").find((candidate) => known.includes(candidate)) ??
    known.find((candidate) => stems(candidate) === given);
  if (meant === undefined || meant === metric) return undefined;
  return slice !== undefined && isSliceable(meant) ? `${meant}@${slice}` : meant;
}

/** The command that lists a protocol's metrics. It takes no module. */
export const listOfMetrics = (protocolName = ""): string =>
  `\`splitbrain list metrics${/^[\w-]+$/.test(protocolName) && protocolName !== SERVICES ? ` ${protocolName}` : ""}\``;

export const USUAL_METRICS = `the usual metrics are ${COMMON_METRICS.join(", ")}`;
