/** Follows each node's status and state for an exporter. */
import { applyChange, type Shown } from "../../trace/change.ts";
import { LEAVES, type Change, type TraceEvent } from "../../trace/event.ts";
import type { Collector, Exporter, Member } from "./exporters/exporter.ts";
import type { SeriesSource } from "./scraper.ts";
import { Instrument, type Target } from "./target.ts";

export class ExportedSeries {
  readonly #members: readonly Member<Shown>[];
  /** By node: the records in `shown` that may be changed in place. */
  readonly #ownRecords: readonly Map<string, unknown>[];
  readonly #collector: Collector;
  readonly #whenDown = new Map<Target, { readonly member: Member<Shown>; readonly instruments: Instrument[] }>();

  constructor(
    exporter: Exporter,
    { nodes, roles = [], options = {}, labels = {} }: SeriesSource,
    targets: readonly Target[],
  ) {
    this.#members = nodes.map((name, at) => ({
      name,
      role: roles[at] ?? "",
      target: targets[at]!,
      shown: {},
      status: "absent",
      bootNs: 0,
    }));
    this.#ownRecords = nodes.map(() => new Map());
    this.#collector = exporter.create(this.#members as readonly Member<never>[], options, labels);
    for (const member of this.#members) {
      if (exporter.sidecar?.role !== member.role) continue;
      const instruments = exporter.sidecar.whenDown.map(([family, value]) => {
        const instrument = new Instrument(family, member.target.labels);
        instrument.set(value);
        return instrument;
      });
      this.#whenDown.set(member.target, { member, instruments });
    }
  }

  get targets(): readonly Target[] {
    return this.#collector.targets ?? [];
  }

  event(event: TraceEvent): void {
    const { kind, reason, time } = event;
    const member = this.#members[event.node];
    if (member !== undefined) {
      if (kind === "boot") member.bootNs = time;
      if (kind === "boot" || kind === "resume") member.status = "running";
      else if (kind === "pause") member.status = "paused";
      else if (kind === "crash") member.status = reason === LEAVES ? "absent" : "crashed";
    }
    this.#collector.event?.(event);
  }

  change(node: number, change: Change): void {
    const member = this.#members[node]!;
    this.#collector.change?.(node, change);
    member.shown = applyChange(member.shown, change, this.#ownRecords[node]);
  }

  collect(timeNs: number): void {
    this.#collector.collect(timeNs);
  }

  /** What a sidecar reports in place of its crashed node. Undefined for any other target. */
  sidecarOf(target: Target): readonly Instrument[] | undefined {
    const sidecar = this.#whenDown.get(target);
    return sidecar?.member.status === "crashed" ? sidecar.instruments : undefined;
  }
}
