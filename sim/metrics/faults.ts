/**
 * What each fault cost: how soon the cluster noticed, for how long clients got no answer, and when that was over. These
 * are the times to detect and to repair of dependability engineering (MTTD, MTTR), of one fault: Patterson et al.,
 * “Recovery-oriented computing (ROC)”, UC Berkeley CSD-02-1175, 2002, which measures availability by fault injection.
 *
 * A fault answers for what happens from its beginning until the next fault strikes after its own end: a later outage
 * is another's. Where faults overlap, each answers for all of it, because nothing tells whose it is.
 */
import { faultRecord } from "../faults/kinds.ts";
import type { FaultSpan } from "../record/faults.ts";
import type { TraceEvent } from "../trace/event.ts";
import { causesOf, isDetection, isTotal, observe, suspectOf, type Suspect } from "./detection.ts";
import type { MetricInfo, MetricValues } from "./metric.ts";
import { outagesOrWaits, type Downtime } from "./outages/downtime.ts";
import { lengthOf, overlapOf, type Outage } from "./outages/outage.ts";

/** How many operations have been invoked so far, and how many are pending. */
interface Load {
  readonly invoked: number;
  readonly pending: number;
}

const detection = (which: string): MetricInfo => ({
  unit: "duration",
  summary:
    "Time to detect: from the start of a fault to the first election, suspicion, disconnect or disk error that is " +
    `attributed to it. What its nodes do after they return does not count. The ${which} over the faults that had one.`,
});
const unavailability = (which: string): MetricInfo => ({ unit: "duration", kind: "outage", isHarmful: true, summary: `The total outage attributed to a fault, or else the wait for its failover. The ${which} over all faults during which clients were active.` });
const recovery = (which: string): MetricInfo => ({ unit: "duration", kind: "outage", isHarmful: true, summary: `Time to recover: from the start of a fault until its last outage or the wait for its failover ends, or 0 if it caused neither. The ${which} over all faults. An outage that never ended counts with its length so far.` });

export const faultMetrics: Readonly<Record<string, MetricInfo>> = {
  "faults.detection.mean": detection("mean"),
  "faults.detection.max": detection("maximum"),
  "faults.unavailable.mean": unavailability("mean"),
  "faults.unavailable.max": unavailability("maximum"),
  "faults.recovery.mean": recovery("mean"),
  "faults.recovery.max": recovery("maximum"),
};

/** All in nanoseconds. */
export interface FaultCost {
  /** From its beginning until the cluster showed that it noticed; null where it never did. */
  readonly detectionNs: number | null;
  /** All outages while it answered for them (as `unavailable.total`); null where nobody asked for anything. */
  readonly unavailableNs: number | null;
  /** From its beginning until the last of them was over; 0 where there was none, null where it was not over. */
  readonly recoveryNs: number | null;
}

export const NO_COST: FaultCost = { detectionNs: null, unavailableNs: null, recoveryNs: null };

type Start = Pick<TraceEvent, "fault" | "time">;
type Leaders = ReadonlyMap<string, number>;

interface Struck extends Suspect {
  readonly beganNs: number;
  /** A join is no failure. It counts only if an outage starts after it. */
  readonly isJoin: boolean;
  /** What was so at its beginning: operations begun, and pending. */
  readonly invoked: number;
  readonly pending: number;
  detectionNs: number | null;
  /** Set when a later fault takes over: the time, and the operations invoked until then. */
  settled?: { readonly atNs: number; readonly invoked: number };
}

export class FaultCosts {
  /** Those that still answer for what happens, and the others. */
  #open = new Map<number, Struck>();
  #settled = new Map<number, Struck>();
  /** Those that have begun and lie in wait for the middle of something, with whom they are to strike. */
  #lurking = new Map<number, readonly string[]>();
  /** The undetected ones that have yet to take effect, or have ended. */
  #watched: Struck[] = [];
  readonly #names: readonly string[];

  /** The names of the nodes, in the order of their numbers. */
  constructor(names: readonly string[]) {
    this.#names = names;
  }

  /** `leaders`: the number of the node that leads each part, as far as one is known. */
  begin(span: FaultSpan | undefined, load: Load, leaders: Leaders): void {
    if (span === undefined || span.data.did === false || span.isRepair) return;
    const { amid, nodes = [] } = span.data;
    if (amid === undefined) this.#strike({ fault: span.id, time: span.fromNs }, span.kind, nodes, load, leaders);
    else this.#lurking.set(span.id, nodes);
  }

  /** A node has crashed, perhaps of a fault that lay in wait. */
  crash(event: TraceEvent, load: Load, leaders: ReadonlyMap<string, number>): void {
    const names = this.#lurking.get(event.fault);
    if (this.#lurking.delete(event.fault)) this.#strike(event, "crash", names ?? [], load, leaders);
  }

  #strike(event: Start, kind: string, names: readonly string[], load: Load, leaders: Leaders): void {
    const { invoked, pending } = load;
    for (const [fault, struck] of this.#open) {
      if (!struck.hasEnded) continue;
      this.#open.delete(fault);
      this.#settled.set(fault, { ...struck, settled: { atNs: event.time, invoked } });
    }
    const nodes = names.map((name) => this.#names.indexOf(name));
    const suspect = suspectOf(kind, names, nodes, leaders);
    const [beganNs, isJoin] = [event.time, kind === "join"];
    this.#open.set(event.fault, { ...suspect, beganNs, isJoin, invoked, pending, detectionNs: null });
    this.#watch();
  }

  /** A disk write, or a message that is sent, delivered or dropped. */
  observe(event: TraceEvent): void {
    for (let at = 0; at < this.#watched.length; at += 1) observe(this.#watched[at]!, event);
  }

  #watch(): void {
    const undetected = [...this.#open.values()].filter(({ detectionNs }) => detectionNs === null);
    this.#watched = undetected.filter(({ awaits, hasEnded }) => hasEnded === (awaits === undefined));
  }

  end(spans: readonly FaultSpan[]): void {
    for (const { id, kind, event, endEvent } of spans) {
      // The effects of a deploy or a clock's jump go on, so later costs are theirs too.
      if (endEvent === event && faultRecord(kind)?.isMomentary !== true) continue;
      this.#lurking.delete(id);
      const struck = this.#open.get(id);
      if (struck !== undefined) struck.hasEnded = true;
    }
    this.#watch();
  }

  emit(event: TraceEvent): void {
    if (this.#open.size > 0 && isDetection(event)) this.notice(event);
  }

  /** Somebody has noticed something: a fault, where the event says which. */
  notice(event: TraceEvent): void {
    const open = [...this.#open.values()];
    // Once a crash or a partition is detected, its aftermath says nothing about a milder fault that was there already.
    const aftermathNs = open
      .filter((one) => isTotal(one) && one.detectionNs !== null)
      .reduce((latest, { beganNs, detectionNs }) => Math.max(latest, beganNs + detectionNs!), -1);
    const suspects = open
      .filter(({ hasEnded, detectionNs }) => !hasEnded || detectionNs === null)
      .filter((one) => isTotal(one) || one.beganNs > aftermathNs);
    for (const struck of event.fault < 0 ? causesOf(event, suspects) : [this.#open.get(event.fault)])
      if (struck !== undefined) struck.detectionNs ??= event.time - struck.beganNs;
    this.#watch();
  }

  costOf(fault: number, load: Load, downtime: Downtime): FaultCost {
    const struck = this.#open.get(fault) ?? this.#settled.get(fault);
    if (struck === undefined) return NO_COST;
    const { isOpen, ...cost } = costOf(struck, load, downtime);
    return isOpen ? { ...cost, recoveryNs: null } : cost;
  }

  report(values: MetricValues, load: Load, downtime: Downtime): void {
    const faults = [...this.#settled.values(), ...this.#open.values()];
    const hasFailure = faults.some(({ isJoin }) => !isJoin);
    const costs = faults.flatMap((struck) => {
      const cost = costOf(struck, load, downtime);
      return struck.isJoin && hasFailure && !cost.unavailableNs ? [] : [cost];
    });
    for (const name of ["detection", "unavailable", "recovery"] as const) {
      const times = costs.map((cost) => cost[`${name}Ns`]).filter((ns) => ns !== null);
      const sum = times.reduce((all, ns) => all + ns, 0);
      values[`faults.${name}.mean`] = times.length === 0 ? null : Math.round(sum / times.length);
      values[`faults.${name}.max`] = times.length === 0 ? null : times.reduce((most, ns) => Math.max(most, ns), 0);
    }
  }
}

/** `isOpen`: its last outage has not ended, so the times are lower bounds. */
function costOf(struck: Struck, load: Load, downtime: Downtime): FaultCost & { readonly isOpen?: boolean } {
  const { beganNs, detectionNs, invoked, pending, settled, isJoin } = struck;
  if (pending === 0 && (settled ?? load).invoked === invoked) return { detectionNs, unavailableNs: null, recoveryNs: null };
  const untilNs = settled?.atNs ?? Infinity;
  const { floors } = downtime.fates;
  // An outage starts with an operation that was in flight, so up to one latency before its fault.
  const isOwn = (outage: Outage): boolean => beganNs - outage.fromNs < floors.totalNs;
  const isCharged = (outage: Outage): boolean =>
    outage.untilNs > beganNs &&
    untilNs - outage.fromNs >= Math.min(floors.totalNs, lengthOf(outage), untilNs - beganNs) &&
    (!isJoin || isOwn(outage));
  const own = outagesOrWaits(downtime.allOutages.filter(isCharged), downtime.allWaits.filter(isCharged));
  const unavailableNs = own.reduce((sum, outage) => sum + overlapOf(outage, { fromNs: isOwn(outage) ? 0 : beganNs, untilNs: Infinity }), 0);
  const last = own.at(-1);
  if (last === undefined) return { detectionNs, unavailableNs, recoveryNs: 0 };
  return { detectionNs, unavailableNs, recoveryNs: last.untilNs - beganNs, isOpen: last.isOpen };
}
