/**
 * A counter's read is stale if the updates acknowledged before it, plus any of those in progress, cannot give its sum.
 * A sum does not show which updates it lacks, so its age has two bounds. At best, the read missed the latest updates. At
 * worst, it missed the latest of one node, since each node's updates are taken to arrive in order.
 *
 * For example, after three acknowledged increments of 1, a read of 2 is stale. At best it missed only the third.
 * The caller reports each update with `begin`, `repeat` (for a retry) and `end`, and asks `lagOf` for each read.
 */
import type { TraceEvent } from "../../trace/event.ts";
import type { Invocation } from "../metric.ts";
import { FRESH, type KeyHistory, type Lag } from "./history.ts";
import { countBelow } from "../../data/count-below.ts";

/** The increments, or the decrements. */
interface Direction {
  /** The total of those that have started and not failed, and of their retries, which may be applied too. */
  started: number;
  /** By acknowledgement: its event, its time, and the total up to it. */
  readonly events: number[];
  readonly times: number[];
  readonly totals: number[];
}

const direction = (): Direction => ({ started: 0, events: [], times: [], totals: [] });

export class CounterHistory implements KeyHistory {
  #up = direction();
  #down = direction();
  /** By the node that acknowledged them, regardless of their direction. */
  #byNode = new Map<number, Direction>();
  /** By node: the start of its latest read that was not stale. */
  #freshNs = new Map<number, number>();

  /** Whether missed updates can cancel each other out. */
  get goesBothWays(): boolean {
    return this.#up.started > 0 && this.#down.started > 0;
  }

  /** Returns the update's signed amount. */
  begin(name: string, argument: unknown): number {
    const amount = (typeof argument === "number" ? argument : 1) * (name === "decrement" ? -1 : 1);
    (amount < 0 ? this.#down : this.#up).started += Math.abs(amount);
    return amount;
  }

  repeat(amount: number): void {
    (amount < 0 ? this.#down : this.#up).started += Math.abs(amount);
  }

  end(amount: number, { kind, id, time }: TraceEvent, _: Invocation, node: number): void {
    const sameDirection = amount < 0 ? this.#down : this.#up;
    if (kind !== "ok") sameDirection.started -= Math.abs(amount);
    if (kind !== "ok" || amount === 0) return;

    if (!this.#byNode.has(node)) this.#byNode.set(node, direction());
    for (const { events, times, totals } of [sameDirection, this.#byNode.get(node)!]) {
      events.push(id);
      times.push(time);
      totals.push((totals.at(-1) ?? 0) + Math.abs(amount));
    }
  }

  /**
   * How stale a read is: `versions` is the number of updates that it missed, and `ns` and `mostNs` bound its age.
   * `node` served it, or is negative if that is unknown. Undefined if the result is not a number.
   */
  lagOf(result: unknown, read: Invocation, node: number): Lag | undefined {
    const sum = result ?? 0;
    if (typeof sum !== "number") return undefined;

    const up = this.#up;
    const down = this.#down;
    // sum = increments - decrements. So the read includes at most `sum + down.started` in increments, and at most
    // `up.started - sum` in decrements.
    const lag = missed(up, down.started + sum, read) ?? missed(down, up.started - sum, read);
    if (lag === undefined) {
      if (node >= 0) this.#freshNs.set(node, read.timeNs);
      return FRESH;
    }

    // For the upper bound, suppose that everything missing came from one node, and try each node.
    const missingAmount = Math.abs(up.started - down.started - sum);
    let oldestNs = read.timeNs - lag.ns;
    for (const { times, totals } of this.#byNode.values()) {
      const includedAmount = totals.at(-1)! - missingAmount;
      const firstMissing = includedAmount > 0 ? countBelow(totals, includedAmount) + 1 : 0;
      const firstSinceFreshRead = countBelow(times, this.#freshNs.get(node) ?? 0);
      const first = Math.max(firstMissing, firstSinceFreshRead);
      oldestNs = Math.min(oldestNs, times[first] ?? Infinity);
    }
    return { ...lag, mostNs: read.timeNs - oldestNs };
  }
}

/**
 * The updates of one direction that were acknowledged before the read began, and that do not fit into `maxIncluded`,
 * the most of that direction's total that the read can include. Undefined if there are none.
 */
function missed({ events, times, totals }: Direction, maxIncluded: number, read: Invocation): Lag | undefined {
  const first = countBelow(totals, maxIncluded + 1);
  const versions = countBelow(events, read.event) - first;
  return versions > 0 ? { versions, ns: read.timeNs - times[first]!, missedAck: events[first] } : undefined;
}
