/** The events that both quorum stores emit, and the metrics computed from them. */
import type { EventMetric } from "../../sim/protocol.ts";

export const events = {
  "write.settled": "A coordinator finishes a write. copies: the number of replicas that acknowledged it.",
  "write.visible":
    "A write's t-visibility is measured. after: the time in nanoseconds; missed: no replica that served the read " +
    "had confirmed the write by then.",
  "request.unavailable": "A coordinator rejects a request because too few replicas are up. key: the request's key.",
  "replica.down": "A node's failure detector marks a peer as down. node: the peer.",
  "replica.up": "A node hears from a peer that it had marked as down. node: the peer.",
  "read.repaired": "A read repairs stale replicas. replicas: how many.",
  "entropy.repaired": "Anti-entropy repair updates keys on a stale replica. keys: how many.",
  "tombstones.dropped": "A node purges tombstones whose grace period is over. count: how many.",
  "keys.dropped": "After a ring change, a node drops keys that it no longer replicates. count: how many.",
  "member.joined": "A joining node has received its data and enters the ring.",
  "member.left":
    "A decommissioned node has streamed its data, and its peers know that it is out. It may be switched off.",
  "repair.finished": "An operator's `repair` has synchronized all replicas of a node's ranges. node: that node.",
  "hint.kept": "A node stores a hint for another replica.",
  "hint.delivered": "A replica acknowledges a replayed hint.",
  "hint.skipped": "A coordinator stores no hint for an unresponsive replica. reason: window or disabled.",
  "hint.expired": "A hint expires before it could be delivered.",
};

export const optionalEvents = ["repair.finished", "hint.skipped"];

export const metrics: { readonly [name: string]: EventMetric } = {
  copies: {
    event: "write.settled",
    field: "copies",
    unit: "count",
    summary: "The number of replicas and fallbacks that acknowledged a write before its coordinator finished it.",
  },
  visibility: {
    event: "write.visible",
    field: "after",
    lowerBoundIf: "missed",
    unit: "duration",
    harm: "values",
    summary:
      "How long after a write is acknowledged a read must start in order to return it. Requires `measure: true`.",
  },
  rejections: {
    event: "request.unavailable",
    harm: "tolerated",
    summary: "The number of requests rejected as unavailable because too few replicas were up.",
  },
  "members.joined": { event: "member.joined", summary: "The number of nodes that finished joining the ring." },
  "hints.kept": { event: "hint.kept", summary: "The number of writes stored as hints." },
  "hints.delivered": {
    event: "hint.delivered",
    summary: "The number of hints delivered. A node merges its hints for the same replica and key into one.",
  },
  "hints.expired": {
    event: "hint.expired",
    harm: "tolerated",
    summary: "The number of hints that expired undelivered.",
  },
  "entropy.repaired": {
    event: "entropy.repaired",
    field: "keys",
    unit: "count",
    summary: "The number of keys that an anti-entropy exchange repaired.",
  },
  repairs: {
    event: "read.repaired",
    field: "replicas",
    unit: "count",
    summary: "The number of stale replicas that a read repaired.",
  },
  "keys.dropped": {
    kind: "amount",
    event: "keys.dropped",
    field: "count",
    unit: "count",
    summary: "The number of keys that a former replica dropped in a cleanup.",
  },
};
