/** The outages of a trace. */
import { maxOf } from "../data/sum.ts";
import { Fates } from "../metrics/fates/fates.ts";
import { findOutages } from "../metrics/outages/find.ts";
import { lengthOf, type Outage } from "../metrics/outages/outage.ts";
import type { Trace } from "../trace/decode.ts";
import type { TraceEvent, TraceSink } from "../trace/event.ts";
import { FateReader } from "./fates.ts";
import type { WorkloadOptions } from "./workload.ts";

export interface Wait {
  readonly fromNs: number;
  readonly untilNs: number;
  /** The event that ended it: a success, or the last failure. */
  readonly event: number;
}

/** Undefined for a trace that was cut short, or written by a version that did not record them. */
export const recordedOutages = ({ footer }: Pick<Trace, "footer">): readonly Outage[] | undefined =>
  (footer.result as { readonly outages?: readonly Outage[] } | null)?.outages;

export class Waits implements TraceSink {
  readonly #reader: FateReader;
  readonly #known: readonly Outage[] | undefined;

  constructor(options: WorkloadOptions = {}) {
    this.#reader = new FateReader(options);
    this.#known = options.outages;
  }

  event(event: TraceEvent): void {
    if (this.#known === undefined) this.#reader.event(event);
  }

  get outages(): readonly Outage[] {
    const { record, nowNs } = this.#reader;
    return this.#known ?? findOutages(new Fates(record, {}, nowNs), nowNs);
  }

  /** The first outage that is at least half as long as the longest. */
  get first(): Wait | undefined {
    const { outages } = this;
    const longestNs = maxOf(outages, (outage) => lengthOf(outage), 0);
    const first = outages.find((outage) => lengthOf(outage) * 2 >= longestNs);
    return first && { fromNs: first.fromNs, untilNs: first.untilNs, event: first.endEvent };
  }
}

/** Reads the whole trace if it has not recorded them. */
export function outagesOf(trace: Pick<Trace, "footer" | "header" | "forEach">): readonly Outage[] {
  const recorded = recordedOutages(trace);
  if (recorded !== undefined) return recorded;
  const waits = new Waits({ names: trace.header });
  trace.forEach(waits);
  return waits.outages;
}
