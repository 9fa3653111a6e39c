/** The plainest fold over a trace, with which tests check what a trace or an index says about a moment. */
import { applyChange, type Shown } from "../../sim/trace/change.ts";
import type { Annotation, TraceEvent, TraceSink } from "../../sim/trace/event.ts";

const STATUS_AFTER: { readonly [kind: string]: string } = { boot: "up", resume: "up", pause: "paused", crash: "down" };

export class Fold implements TraceSink {
  lastEvent = -1;
  readonly nodes: { status: string; incarnation: number; shown?: Shown }[];
  /** The ids of those that are in flight, active or pending. */
  readonly messages = new Set<number>();
  readonly faults = new Set<number>();
  readonly operations = new Set<number>();

  constructor(nodeCount: number) {
    this.nodes = Array.from({ length: nodeCount }, () => ({ status: "down", incarnation: 0 }));
  }

  event({ id, kind, node, incarnation, message, operation, fault, data }: TraceEvent): void {
    this.lastEvent = id;
    if (kind in STATUS_AFTER) Object.assign(this.nodes[node] ?? {}, { status: STATUS_AFTER[kind], incarnation });
    if (kind === "send" || kind === "duplicate") this.messages.add(message);
    if (kind === "deliver" || kind === "drop") this.messages.delete(message);
    if (kind === "invoke") this.operations.add(operation);
    if (kind === "ok" || kind === "fail" || kind === "info") this.operations.delete(operation);
    if (kind === "fault" && Object(data).did !== false) this.faults.add(fault);
    if (kind === "faultEnd") this.faults.delete(fault);
  }

  annotation(annotation: Annotation): void {
    if (annotation.type !== "change") return;
    const node = this.nodes[annotation.node];
    if (node !== undefined) node.shown = applyChange(node.shown, annotation.change);
  }
}
