/** The one definition of an outage. The metrics, the report, the alerts' grades, `explain` and the replay all use it. */
import type { TraceEvent } from "../../trace/event.ts";
import type { LongPoll, OutageClock } from "../../trace/outage.ts";
import { CALL } from "../../trace/service-names.ts";
import { isReadOnly } from "../operations.ts";
import { ErrorPeriods, hungPeriods, type Unanswered } from "./errors.ts";
import { ABNORMAL, OperationGroup } from "./group.ts";
import { lengthOf, mergeDisruptions, MIN_PARTIAL_NS, type Disruption, type Outage } from "./outage.ts";
import { LatencySamples, medianOf } from "./steady.ts";

export interface OutageOptions {
  /** The share of operations that must fail for a partial outage. */
  readonly minErrorRatio?: number | undefined;
  /** An SLO's limit. A slower success counts towards that share. */
  readonly slowNs?: number | undefined;
}

export const DEFAULT_MIN_ERROR_RATIO = 0.05;

/** A disruption, with the bookmarks of the latencies that follow it. */
interface Ended {
  readonly disruption: Disruption;
  readonly bookmarks: readonly (readonly [key: number, bookmark: number])[];
}

/** Takes the workload's operations: not final reads, commands, or what client programs start themselves. */
export class OutageTracker {
  invoked = 0;
  readonly #options: OutageOptions;
  #all = new OperationGroup({ scope: "all" });
  /** By kind of operation, or by the client's endpoint. */
  #groups = new Map<"reads" | "writes" | number, OperationGroup>();
  #errors: ErrorPeriods;
  #ended: Ended[] = [];
  #unanswered: Unanswered[] = [];
  #lastOperation = -1;
  /** By `samplesKey`. */
  #samples = new Map<number, LatencySamples>();
  /** By pending long poll: when it is due. */
  #dueNs = new Map<number, number>();
  /** Operations that succeeded at normal latency. */
  #healthy = 0;
  /** True until the first success or fault. */
  #isStartingUp = true;
  /** True until the first failure or fault. */
  #isUndisturbed = true;

  constructor(options: OutageOptions = {}) {
    this.#options = options;
    this.#errors = new ErrorPeriods(options.minErrorRatio ?? DEFAULT_MIN_ERROR_RATIO);
  }

  get pending(): number {
    return this.#all.clock.pending;
  }

  /** The longest waits leave out the time before this. Call it before the first operation. */
  measureFrom(fromNs: number): void {
    this.#all.clock.fromNs = fromNs;
  }

  invoke({ node, name, id, time, operation }: TraceEvent): void {
    this.#lastOperation = operation;
    this.invoked += 1;
    this.#all.clock.invoke(id, time);
    this.#group(node).clock.invoke(id, time);
    this.#group(kindOf(name)).clock.invoke(id, time);
  }

  startPoll(client: number, poll: LongPoll): void {
    this.#dueNs.set(poll.operation, poll.dueNs);
    for (const { clock } of [this.#all, this.#group(client), this.#group(kindOf(poll.f))]) clock.startPoll(poll);
  }

  succeed(event: TraceEvent, invokedNs: number): void {
    const tookNs = this.#took(event, invokedNs);
    if (!this.#all.isAbnormal(tookNs)) this.#healthy += 1;
    const total = this.#all.succeed(event, tookNs);
    // The first election is not an outage, unless it is slow.
    const isStartUp = total !== undefined && this.#isStartingUp && lengthOf(total) < MIN_PARTIAL_NS;
    this.#isStartingUp = false;
    const kind = kindOf(event.name);
    // A test waits for the services, so its first call shows how long a call takes, which for a suite may be minutes.
    const isBaseline = this.#isUndisturbed && event.name === CALL && !this.#group(event.node).hasSucceeded;
    const ofClient = this.#group(event.node).succeed(event, tookNs);
    const ofKind = this.#group(kind).succeed(event, tookNs);
    const [shared, own] = [samplesKey(kind, -1), samplesKey(kind, event.node)];
    this.#samplesOf(shared).add(event.time, tookNs);
    this.#samplesOf(own).add(event.time, tookNs);
    if (total !== undefined && !isStartUp && !isBaseline)
      this.#note({ ...total, healthyBefore: this.#healthy }, [shared, own]);
    if (ofClient !== undefined && !isBaseline) this.#note(ofClient, [shared, own]);
    if (ofKind !== undefined && !isBaseline) this.#note(ofKind, [shared, own]);
    if (tookNs > (this.#options.slowNs ?? Infinity)) this.#errors.fail(event, tookNs);
    else this.#errors.succeed();
  }

  fail(event: TraceEvent, invokedNs: number): void {
    const tookNs = this.#took(event, invokedNs);
    this.#isUndisturbed = false;
    this.#all.fail(event, tookNs);
    this.#group(event.node).fail(event, tookNs);
    this.#group(kindOf(event.name)).fail(event, tookNs);
    if (this.#isStartingUp) return;
    if (event.reason !== "end of run") return this.#errors.fail(event, tookNs);
    const { id, time, operation, node, name } = event;
    const usualNs = medianOf(this.#samplesOf(samplesKey(kindOf(name), node)).recent);
    const isHung = tookNs > Math.min(this.#options.slowNs ?? Infinity, Math.max(MIN_PARTIAL_NS, ABNORMAL * usualNs));
    this.#unanswered.push({ id, time, operation, tookNs, isHung });
  }

  /** A fault has started. */
  fault(): void {
    this.#isUndisturbed = false;
    this.#isStartingUp = false;
    for (const group of [this.#all, ...this.#groups.values()]) group.fixBaseline();
  }

  /** In order of time and without overlaps, including the one in progress at `nowNs`. */
  outages(nowNs: number): Outage[] {
    const partial = this.#errors.disruptions();
    const { minErrorRatio = DEFAULT_MIN_ERROR_RATIO } = this.#options;
    const hung = hungPeriods(this.#unanswered, this.#lastOperation, minErrorRatio);
    // When the workload ends during a partial outage, the timeouts come last. They are not a total outage.
    const { pending, started } = this.#all.clock;
    const isDraining = pending === 0 && started === 0 && (hung.length > 0 || partial.some(({ isOpen }) => isOpen));
    const total = isDraining ? undefined : this.#all.unfinished(nowNs);
    const unfinished = [
      total && { ...total, healthyBefore: this.#healthy },
      ...Array.from(this.#groups.values(), (group) => group.unfinished(nowNs)),
      ...partial,
      ...hung,
    ];
    const ended = this.#ended.filter(({ disruption, bookmarks }) =>
      bookmarks.every(([key, bookmark]) => !isSteady(disruption, this.#samplesOf(key).after(bookmark))),
    );
    const open = unfinished
      .filter((one) => one !== undefined)
      .filter((one) => ![...this.#samples.values()].some(({ recent }) => isSteady(one, recent)));
    const disruptions = [...ended.map(({ disruption }) => disruption), ...open];
    return mergeDisruptions(disruptions.filter((one) => !this.#isUsual(one)));
  }

  /** With local reads and wide-area writes, the median of all operations makes every write look like a disruption. */
  #isUsual(disruption: Disruption): boolean {
    if (disruption.scope !== "all" && disruption.scope !== "client") return false;
    const kinds = [this.#groups.get("reads"), this.#groups.get("writes")];
    return kinds.some((group) => group?.isUsual(lengthOf(disruption)));
  }

  /** The clock with the longest wait in a scope, however short. Undefined if the scope had no operation. */
  clockOf(scope: "all" | "reads" | "writes" | "client", nowNs: number): OutageClock | undefined {
    if (scope === "all") return this.invoked > 0 ? this.#all.clock : undefined;
    if (scope !== "client") return this.#groups.get(scope)?.clock;
    let worst: OutageClock | undefined;
    for (const [key, { clock }] of this.#groups)
      if (typeof key === "number" && clock.longestNs(nowNs) > (worst?.longestNs(nowNs) ?? -1)) worst = clock;
    return worst;
  }

  longestWithWarmupNs(scope: "all" | "reads" | "writes" | "client", nowNs: number): number {
    if (scope !== "client") return this.clockOf(scope, nowNs)?.longestWithWarmupNs(nowNs) ?? 0;
    const clients = [...this.#groups].filter(([key]) => typeof key === "number");
    return clients.reduce((worst, [, { clock }]) => Math.max(worst, clock.longestWithWarmupNs(nowNs)), 0);
  }

  copy(): OutageTracker {
    const copy = new OutageTracker(this.#options);
    copy.invoked = this.invoked;
    copy.#all = this.#all.copy();
    copy.#groups = new Map(Array.from(this.#groups, ([key, group]) => [key, group.copy()]));
    copy.#errors = this.#errors.copy();
    copy.#ended = this.#ended.slice();
    copy.#unanswered = this.#unanswered.slice();
    copy.#lastOperation = this.#lastOperation;
    copy.#samples = new Map(Array.from(this.#samples, ([key, samples]) => [key, samples.copy()]));
    copy.#dueNs = new Map(this.#dueNs);
    copy.#healthy = this.#healthy;
    copy.#isUndisturbed = this.#isUndisturbed;
    copy.#isStartingUp = this.#isStartingUp;
    return copy;
  }

  /** An operation's latency, without the time that a long poll may block. */
  #took({ operation, time }: TraceEvent, invokedNs: number): number {
    const dueNs = this.#dueNs.size > 0 ? this.#dueNs.get(operation) : undefined;
    if (dueNs === undefined) return time - invokedNs;
    this.#dueNs.delete(operation);
    return Math.max(0, time - dueNs);
  }

  /** `keys`: the samples of operations like the one that ended it. */
  #note(disruption: Disruption, keys: readonly number[]): void {
    if (keys.some((key) => isSteady(disruption, this.#samplesOf(key).recent))) return;
    this.#ended.push({ disruption, bookmarks: keys.map((key) => [key, this.#samplesOf(key).bookmark()]) });
  }

  #samplesOf(key: number): LatencySamples {
    let samples = this.#samples.get(key);
    if (samples === undefined) this.#samples.set(key, (samples = new LatencySamples()));
    return samples;
  }

  #group(key: "reads" | "writes" | number): OperationGroup {
    let group = this.#groups.get(key);
    if (group !== undefined) return group;
    group = new OperationGroup(typeof key === "number" ? { scope: "client", client: key } : { scope: key });
    group.clock.fromNs = this.#all.clock.fromNs;
    this.#groups.set(key, group);
    return group;
  }
}

/** A wait without failures is normal if the successes just before or just after it take about as long. */
const isSteady = (disruption: Disruption, latencies: readonly number[]): boolean =>
  disruption.hasFailures === false && lengthOf(disruption) < ABNORMAL * medianOf(latencies);

/** The reads or the writes of one client, or of all (-1). */
const samplesKey = (kind: "reads" | "writes", client: number): number => 2 * (client + 1) + Number(kind === "writes");

/** By name alone, because a completion does not repeat its invocation's value. Every transaction counts as a write. */
const kindOf = (f: string): "reads" | "writes" => (isReadOnly(f) ? "reads" : "writes");
