/** The outages of a trace. */
import { lengthOf, type Outage } from "../metrics/outages/outage.ts";
import { OutageTracker } from "../metrics/outages/tracker.ts";
import type { Trace } from "../trace/decode.ts";
import type { TraceEvent, TraceSink } from "../trace/event.ts";
import { longPollOf } from "../trace/outage.ts";
import { workloadSteps, type WorkloadOptions, type WorkloadStep } from "./workload.ts";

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
  readonly #tracker = new OutageTracker();
  /** By pending operation: when it was invoked. */
  readonly #invokedNs = new Map<number, number>();
  readonly #stepOf: (event: TraceEvent) => WorkloadStep | undefined;
  readonly #known: readonly Outage[] | undefined;
  #nowNs = 0;

  constructor(options: WorkloadOptions = {}) {
    this.#stepOf = workloadSteps(options);
    this.#known = options.outages;
  }

  event(event: TraceEvent): void {
    if (this.#known !== undefined) return;
    this.#nowNs = event.time;
    if (event.kind === "fault") return this.#tracker.fault();
    const poll = longPollOf(event);
    if (poll !== undefined && this.#invokedNs.has(poll.operation)) return this.#tracker.startPoll(event.node, poll);
    const step = this.#stepOf(event);
    if (step === undefined) return;
    if (step === "invoke") {
      this.#invokedNs.set(event.operation, event.time);
      return this.#tracker.invoke(event);
    }
    const invokedNs = this.#invokedNs.get(event.operation) ?? event.time;
    this.#invokedNs.delete(event.operation);
    if (step === "success") this.#tracker.succeed(event, invokedNs);
    else this.#tracker.fail(event, invokedNs);
  }

  get outages(): readonly Outage[] {
    return this.#known ?? this.#tracker.outages(this.#nowNs);
  }

  /** The first outage that is at least half as long as the longest. */
  get first(): Wait | undefined {
    const { outages } = this;
    const longestNs = outages.reduce((most, outage) => Math.max(most, lengthOf(outage)), 0);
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
