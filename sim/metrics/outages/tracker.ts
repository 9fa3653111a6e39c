/** The one definition of an outage. The metrics, the report, the alerts' grades, `explain` and the replay all use it. */
import type { TraceEvent } from "../../trace/event.ts";
import type { LongPoll, OutageClock } from "../../trace/outage.ts";
import { isReadOnly } from "../operations.ts";
import { ErrorPeriods } from "./errors.ts";
import { OperationGroup } from "./group.ts";
import { lengthOf, mergeDisruptions, MIN_PARTIAL_NS, type Disruption, type Outage } from "./outage.ts";

export interface OutageOptions {
  /** The share of operations that must fail for a partial outage. */
  readonly minErrorRatio?: number | undefined;
  /** An SLO's limit. A slower success counts towards that share. */
  readonly slowNs?: number | undefined;
}

export const DEFAULT_MIN_ERROR_RATIO = 0.05;

/** Takes the workload's operations: not final reads, commands, or what client programs start themselves. */
export class OutageTracker {
  invoked = 0;
  readonly #options: OutageOptions;
  #all = new OperationGroup({ scope: "all" });
  /** By kind of operation, or by the client's endpoint. */
  #groups = new Map<"reads" | "writes" | number, OperationGroup>();
  #errors: ErrorPeriods;
  #ended: Disruption[] = [];
  /** By pending long poll: when it is due. */
  #dueNs = new Map<number, number>();
  /** Operations that succeeded at normal latency. */
  #healthy = 0;
  /** True until the first success or fault. */
  #isStartingUp = true;

  constructor(options: OutageOptions = {}) {
    this.#options = options;
    this.#errors = new ErrorPeriods(options.minErrorRatio ?? DEFAULT_MIN_ERROR_RATIO);
  }

  get pending(): number {
    return this.#all.clock.pending;
  }

  invoke({ node, name, id, time }: TraceEvent): void {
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
    if (total !== undefined && !(this.#isStartingUp && lengthOf(total) < MIN_PARTIAL_NS))
      this.#ended.push({ ...total, healthyBefore: this.#healthy });
    this.#isStartingUp = false;
    this.#note(this.#group(event.node).succeed(event, tookNs));
    this.#note(this.#group(kindOf(event.name)).succeed(event, tookNs));
    if (tookNs > (this.#options.slowNs ?? Infinity)) this.#errors.fail(event, tookNs);
    else this.#errors.succeed();
  }

  fail(event: TraceEvent, invokedNs: number): void {
    const tookNs = this.#took(event, invokedNs);
    this.#all.fail(event, tookNs);
    this.#group(event.node).fail(event, tookNs);
    this.#group(kindOf(event.name)).fail(event, tookNs);
    if (event.reason !== "end of run" && !this.#isStartingUp) this.#errors.fail(event, tookNs);
  }

  /** A fault has started. */
  fault(): void {
    this.#isStartingUp = false;
    for (const group of [this.#all, ...this.#groups.values()]) group.fixBaseline();
  }

  /** In order of time and without overlaps, including the one in progress at `nowNs`. */
  outages(nowNs: number): Outage[] {
    const total = this.#all.unfinished(nowNs);
    const unfinished = [
      total && { ...total, healthyBefore: this.#healthy },
      ...Array.from(this.#groups.values(), (group) => group.unfinished(nowNs)),
      ...this.#errors.disruptions(),
    ];
    const disruptions = [...this.#ended, ...unfinished.filter((one) => one !== undefined)];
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

  copy(): OutageTracker {
    const copy = new OutageTracker(this.#options);
    copy.invoked = this.invoked;
    copy.#all = this.#all.copy();
    copy.#groups = new Map(Array.from(this.#groups, ([key, group]) => [key, group.copy()]));
    copy.#errors = this.#errors.copy();
    copy.#ended = this.#ended.slice();
    copy.#dueNs = new Map(this.#dueNs);
    copy.#healthy = this.#healthy;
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

  #note(disruption: Disruption | undefined): void {
    if (disruption !== undefined) this.#ended.push(disruption);
  }

  #group(key: "reads" | "writes" | number): OperationGroup {
    let group = this.#groups.get(key);
    if (group !== undefined) return group;
    group = new OperationGroup(typeof key === "number" ? { scope: "client", client: key } : { scope: key });
    this.#groups.set(key, group);
    return group;
  }
}

/** By name alone, because a completion does not repeat its invocation's value. Every transaction counts as a write. */
const kindOf = (f: string): "reads" | "writes" => (isReadOnly(f) ? "reads" : "writes");
