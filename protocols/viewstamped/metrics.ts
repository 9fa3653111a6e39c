import type { EventMetric, ModelLimit, Observer, TimelineEntry } from "../../sim/protocol.ts";
import type { Options } from "./context.ts";

export const events = {
  "election.started": "A node times out and starts a view change. term: the new view.",
  "election.won": "A primary starts its view. term: the view.",
  "leader.stepped-down": "A primary steps down. term: the view that it led.",
  "entry.committed": "The primary commits an operation. index: its op-number; term: the view.",
  "state.requested": "A node asks the primary for its log. view: the primary's; after: the entries that it can omit.",
  "recovery.started": "A node restarts without its log. tolerated: how many nodes may be recovering at once.",
  "recovery.completed": "A restarted node has the primary's log. view: the current view; entries: the log's length.",
};

export const timeline: { readonly [event: string]: TimelineEntry } = {
  "recovery.completed": {
    text: ({ view, entries }, wording) =>
      `${wording.source} recovers ${wording.count(entries, "operation")} in view ${view}`,
  },
};

const recovering: Observer<Set<number>> = {
  begin: () => new Set(),
  onEvent: {
    "recovery.started"(nodes, { tolerated }, at) {
      if (nodes.size === tolerated && !nodes.has(at.source)) at.emit("quorum.lost");
      nodes.add(at.source);
    },
    "recovery.completed": (nodes, _, at) => void nodes.delete(at.source),
  },
};

export const metrics: { readonly [name: string]: EventMetric } = {
  "replica.recovery": {
    start: "recovery.started",
    event: "recovery.completed",
    unit: "duration",
    summary: "The time from a node's restart until it has a log again.",
  },
  "state.requests": { event: "state.requested", summary: "Requests for state transfer, including repeated ones." },
  "quorum.lost": {
    event: "quorum.lost",
    derivedBy: recovering,
    harm: true,
    summary: "Times when so many nodes were recovering at once that the others were not a majority.",
  },
};

export const limits: readonly ModelLimit<Options>[] = [
  ({ metrics: measured }) =>
    (measured["quorum.lost.count"] ?? 0) > 0
      ? "Too many nodes lost their memory at once. The log is not on disk, and recovery needs a majority that still " +
        "has it. Manual repair is not modelled."
      : undefined,
];
