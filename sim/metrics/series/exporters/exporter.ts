/** An exporter gives a model the series, labels and `job` that a real system has in Prometheus. */
import type { Change, TraceEvent } from "../../../trace/event.ts";
import type { Family } from "../families.ts";
import type { OwnLabels, Target } from "../target.ts";

export type Options = { readonly [name: string]: unknown };

/** A node, as an exporter sees it. `Shown` is the part of the protocol's `inspect` that the exporter reads. */
export interface Member<Shown> {
  readonly name: string;
  readonly role: string;
  readonly target: Target;
  shown: Partial<Shown>;
  status: "absent" | "running" | "paused" | "crashed";
  bootNs: number;
}

export interface Collector {
  /** Targets that are not nodes. */
  readonly targets?: readonly Target[];
  /** Called for every event, after the member's status has been updated. */
  event?(event: TraceEvent): void;
  /** Called before the change is applied to `shown`. */
  change?(node: number, change: Change): void;
  /** Sets the gauges before a scrape. */
  collect(timeNs: number): void;
}

export interface Exporter {
  /** The bundled protocol that it is for, and an event by which that protocol and its variants are recognized. */
  readonly protocol: string;
  readonly event: string;
  /** Matches the names of the real exporter's metrics. */
  readonly names: RegExp;
  /** Matches metrics of storage and configuration, which the model lacks. Only a disk fault could change them. */
  readonly storage: RegExp;
  readonly families: readonly Family[];
  /** For a role whose exporter is a separate process: what it reports while the node is crashed. */
  readonly sidecar?: { readonly role: string; readonly whenDown: readonly (readonly [Family, number])[] };
  labelsOf(role: string, node: number): OwnLabels;
  /** Settings with which the model does not behave like the real system. */
  warnings?(options: Options): string[];
  // Each exporter knows what its protocol shows.
  create(members: readonly Member<never>[], options: Options, labels: OwnLabels): Collector;
}

export const gauge = (name: string, help: string): Family => ({ name, type: "gauge", help });
export const counter = (name: string, help: string): Family => ({ name, type: "counter", help });

export const histogram = (name: string, help: string, bounds: readonly number[]): Family => ({
  name,
  type: "histogram",
  help,
  buckets: [...bounds, Infinity],
});

/** The type of a node's reply to a client, such as `ok` or `redirect`. Undefined for any other event. */
export const replyType = ({ kind, peer, data }: TraceEvent, nodes: number): string | undefined =>
  kind === "send" && peer >= nodes ? (data as { readonly type?: string } | null)?.type : undefined;
