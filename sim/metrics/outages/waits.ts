/** The longest time without a success: for all operations, the reads, the writes and each client. */
import { maxOf } from "../../data/sum.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { OutageClock, timeoutRefusalOf, type LongPoll } from "../../trace/outage.ts";
import { kindOf } from "../operations.ts";

export type WaitScope = "all" | "reads" | "writes" | "client";

/** Takes the workload's operations: not final reads, commands, or what client programs start themselves. */
export class LongestWaits {
  invoked = 0;
  #overall = new OutageClock();
  /** By kind of operation, or by the client's endpoint. */
  #clocks = new Map<"reads" | "writes" | number, OutageClock>();
  /** The operations that a timeout has aborted, until their clients learn of it. */
  #timedOut = new Set<number>();
  /** The clocks that have had such an abort and no success since. A conflict does not end their wait. */
  #blocked = new Set<"all" | "reads" | "writes" | number>();

  get pending(): number {
    return this.#overall.pending;
  }

  /** The end of the warm-up and of the workload. Call it before the first operation. */
  measure(fromNs: number, untilNs: number): void {
    Object.assign(this.#overall, { fromNs, untilNs });
  }

  invoke({ node, name, id, time }: TraceEvent): void {
    this.invoked += 1;
    this.#overall.invoke(id, time);
    this.#clock(node).invoke(id, time);
    this.#clock(kindOf(name)).invoke(id, time);
  }

  startPoll(client: number, poll: LongPoll): void {
    for (const clock of [this.#overall, this.#clock(client), this.#clock(kindOf(poll.f))]) clock.startPoll(poll);
  }

  emit(event: TraceEvent): void {
    const operation = timeoutRefusalOf(event);
    if (operation !== undefined) this.#timedOut.add(operation);
  }

  /**
   * `isAnswer`: the operation completed, which includes a failed comparison and a refusal that the protocol declares.
   */
  end(event: TraceEvent, isAnswer: boolean): void {
    this.#endIn("all", event, isAnswer);
    this.#endIn(event.node, event, isAnswer);
    this.#endIn(kindOf(event.name), event, isAnswer);
    this.#timedOut.delete(event.operation);
  }

  #endIn(key: "all" | "reads" | "writes" | number, { kind, operation, id, time }: TraceEvent, isAnswer: boolean): void {
    if (kind === "ok") this.#blocked.delete(key);
    else if (this.#timedOut.has(operation)) this.#blocked.add(key);
    const clock = key === "all" ? this.#overall : this.#clock(key);
    clock.endPoll(operation, time);
    if (isAnswer && !this.#blocked.has(key)) clock.succeed(id, time);
    else clock.fail(time);
  }

  /** The clock with the longest wait in a scope, however short. Undefined if the scope had no operation. */
  clockOf(scope: WaitScope, nowNs: number): OutageClock | undefined {
    if (scope === "all") return this.invoked > 0 ? this.#overall : undefined;
    if (scope !== "client") return this.#clocks.get(scope);
    let worst: OutageClock | undefined;
    for (const [key, clock] of this.#clocks) {
      if (typeof key === "number" && clock.longestNs(nowNs) > (worst?.longestNs(nowNs) ?? -1)) worst = clock;
    }
    return worst;
  }

  longestWithWarmupNs(scope: WaitScope, nowNs: number): number {
    if (scope !== "client") return this.clockOf(scope, nowNs)?.longestWithWarmupNs(nowNs) ?? 0;
    const clients = [...this.#clocks].filter(([key]) => typeof key === "number");
    return maxOf(clients, ([, clock]) => clock.longestWithWarmupNs(nowNs), 0);
  }

  #clock(key: "reads" | "writes" | number): OutageClock {
    let clock = this.#clocks.get(key);
    if (clock !== undefined) return clock;
    clock = Object.assign(new OutageClock(), { fromNs: this.#overall.fromNs, untilNs: this.#overall.untilNs });
    this.#clocks.set(key, clock);
    return clock;
  }
}
