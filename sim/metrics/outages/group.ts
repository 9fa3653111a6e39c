/** The disruptions of one group of operations: all of them, the reads, the writes, or those of one client. */
import type { TraceEvent } from "../../trace/event.ts";
import { MIN_AFFECTED, OutageClock } from "../../trace/outage.ts";
import { MIN_OUTAGE_NS, MIN_PARTIAL_NS, type Disruption } from "./outage.ts";

/** A wait is abnormal from this multiple of the median latency, which is high in a wide-area cluster. */
export const ABNORMAL = 4;
/** Fewer successes do not show what latency is usual. */
const MIN_SUCCESSES = 3;

type Identity = Pick<Disruption, "scope" | "client">;

export class OperationGroup {
  clock = new OutageClock();
  readonly #identity: Identity;
  /** By power of two: how many operations succeeded with that latency. */
  #latencies = new Float64Array(54);
  #successes = 0;
  /** The median when the first fault started. A fault that slows everything must not become the norm. */
  #baselineNs = Infinity;
  /** Of the current wait: its failures, its slowest operation and its last event. */
  #failures = 0;
  #slowestNs = 0;
  /** An operation that the end of the run cuts short has only waited. */
  #hasFailures = false;
  #lastEvent = -1;
  #evidentUntilNs = 0;

  constructor(identity: Identity) {
    this.#identity = identity;
  }

  get hasSucceeded(): boolean {
    return this.#successes > 0;
  }

  fixBaseline(): void {
    if (this.#successes > 0) this.#baselineNs = Math.min(this.#baselineNs, this.#medianNs());
  }

  isAbnormal(ns: number): boolean {
    if (ns < (this.#identity.scope === "all" ? MIN_OUTAGE_NS : MIN_PARTIAL_NS)) return false;
    return ns >= ABNORMAL * Math.min(this.#baselineNs, this.#medianNs());
  }

  /** Whether this group's operations usually take about this long. */
  isUsual(ns: number): boolean {
    return this.#successes >= MIN_SUCCESSES && ns < ABNORMAL * Math.min(this.#baselineNs, this.#medianNs());
  }

  /** Returns the disruption that this success ends. */
  succeed({ operation, id, time }: TraceEvent, tookNs: number): Disruption | undefined {
    this.clock.endPoll(operation, time);
    this.#slowestNs = Math.max(this.#slowestNs, tookNs);
    this.#lastEvent = id;
    if (tookNs >= MIN_OUTAGE_NS && this.isAbnormal(tookNs)) this.#evidentUntilNs = time;
    const ended = this.#disruption(this.clock.elapsedNs(time), false);
    this.clock.succeed(id, time);
    this.#failures = 0;
    this.#hasFailures = false;
    this.#slowestNs = 0;
    this.#latencies[powerOf(tookNs)]! += 1;
    this.#successes += 1;
    return ended;
  }

  fail({ operation, id, time, reason }: TraceEvent, tookNs: number): void {
    this.clock.endPoll(operation, time);
    this.clock.fail(time);
    this.#failures += 1;
    this.#hasFailures ||= reason !== "end of run";
    this.#evidentUntilNs = time;
    this.#slowestNs = Math.max(this.#slowestNs, tookNs);
    this.#lastEvent = id;
  }

  /** The disruption in progress if the run ends now. */
  unfinished(nowNs: number): Disruption | undefined {
    return this.#disruption(this.clock.unfinishedNs(nowNs), true);
  }

  copy(): OperationGroup {
    const copy = new OperationGroup(this.#identity);
    copy.clock = this.clock.copy();
    copy.#latencies = this.#latencies.slice();
    copy.#successes = this.#successes;
    copy.#baselineNs = this.#baselineNs;
    copy.#failures = this.#failures;
    copy.#hasFailures = this.#hasFailures;
    copy.#slowestNs = this.#slowestNs;
    copy.#lastEvent = this.#lastEvent;
    copy.#evidentUntilNs = this.#evidentUntilNs;
    return copy;
  }

  #disruption(lengthNs: number, isOpen: boolean): Disruption | undefined {
    const { began, pending, started, crowdedNs } = this.clock;
    if (began === undefined || !this.isAbnormal(lengthNs)) return undefined;
    // After a failover, a new operation often succeeds quickly while those that waited are still pending.
    const haveWaited = started >= MIN_AFFECTED && this.isAbnormal(began.timeNs + lengthNs - crowdedNs);
    const isEvident =
      this.#failures >= MIN_AFFECTED || haveWaited || this.isAbnormal(this.#slowestNs) || (isOpen && pending > 0);
    if (!isEvident) return undefined;
    const { event, timeNs: fromNs } = began;
    const endEvent = Math.max(event, this.#lastEvent);
    const untilNs = fromNs + lengthNs;
    // A pending operation other than the one that has just succeeded may have been waiting all along.
    const evidentUntilNs = isOpen || pending > 1 ? untilNs : Math.max(fromNs, this.#evidentUntilNs);
    const hasFailures = this.#hasFailures;
    return { ...this.#identity, fromNs, untilNs, event, endEvent, isOpen, evidentUntilNs, hasFailures };
  }

  /** Rounded down to a power of two; 0 before the first success. */
  #medianNs(): number {
    if (this.#successes === 0) return 0;
    let leastNs = 1;
    for (let power = 0, below = 0; 2 * (below += this.#latencies[power]!) < this.#successes; power += 1) leastNs *= 2;
    return leastNs;
  }
}

/** The exponent of the power of two at or below a number of nanoseconds. */
function powerOf(ns: number): number {
  if (ns < 4_294_967_296) return 31 - Math.clz32(Math.max(1, ns));
  return 63 - Math.clz32(Math.floor(ns / 4_294_967_296));
}
