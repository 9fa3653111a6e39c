/** What happened to the cluster itself: crashes, faults and snapshots. */
import { withinPart } from "../record/leaders.ts";
import type { TraceEvent } from "../trace/event.ts";
import type { MetricInfo, MetricValues } from "./metric.ts";

export const clusterMetrics = {
  "faults.begun": { unit: "count", summary: "Faults that started and affected at least one node or client." },
  "nodes.crashes": {
    unit: "count",
    counted: { things: "node crashes" },
    summary: "Node crashes, caused by a fault or by an error in the node. Crashes of client programs are not counted.",
  },
  "snapshots.installed": {
    unit: "count",
    counted: { things: "snapshots installed" },
    summary: "Snapshots that nodes installed from a peer. Counts the event snapshot.installed, also in parts.",
  },
  "twins.equivocations": {
    unit: "count",
    ifUnmeasured: "It needs the fault `twin`.",
    summary:
      "Pairs of contradictory messages from a node and its twin, such as two votes in one view, of which both reached a correct receiver.",
  },
  "process.crashes": { unit: "count", summary: "Times that a service's process exited or threw by itself. A clean exit after SIGTERM, or with `restart: no`, is not counted." },
  "process.defects": { unit: "count", summary: "Fatal signals, sanitizer reports, failed assertions, panics and dead threads in any process of a service; also errors such as a `TypeError` that it logged while no fault was active." },
} as const satisfies Record<string, MetricInfo>;

export class Cluster {
  faults = 0;
  crashes = 0;
  snapshots = 0;

  emit({ name }: TraceEvent): void {
    if (withinPart(name) === "snapshot.installed") this.snapshots += 1;
  }

  fault(event: TraceEvent): void {
    const struck = event.data as { readonly did?: boolean } | null;
    if (struck?.did !== false) this.faults += 1;
  }

  report(values: MetricValues): void {
    values["faults.begun"] = this.faults;
    values["nodes.crashes"] = this.crashes;
    values["snapshots.installed"] = this.snapshots;
  }
}
