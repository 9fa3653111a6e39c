/**
 * Holds back the workload and the faults until a test's setup has ended, and postpones them if that was late.
 *
 * If the first event is planned for 1 s and the setup ends at 3 s, every planned event happens 2 s later. After a
 * short wait, only the overdue events move.
 */
import { ms } from "../../kernel/time.ts";
import type { WorkloadConfig } from "../config.ts";
import type { WorldEvent } from "../event.ts";

interface Queue {
  readonly now: number;
  scheduleAt(time: number, event: WorldEvent): number;
  cancel(handle: number): void;
  /** Makes the event loop recompute when the run ends. */
  interrupt(): void;
}

/** After a shorter wait, what is overdue starts at once, and everything else keeps the time that the scenario gives. */
const TOLERATED = { maxNs: ms(250), shareOfWorkload: 0.1 };

export class Postponement {
  /** How much later everything happens than the scenario says. */
  delayNs = 0;
  readonly #queue: Queue;
  readonly #toleratedNs: number;
  /** The events that the scenario scheduled, with their times. Undefined once the run has started. */
  #planned: Map<WorldEvent, { readonly atNs: number; readonly handle: number }> | undefined;
  #overdue: WorldEvent[] = [];
  #allowanceNs = 0;

  constructor(queue: Queue, { script, from, until }: WorkloadConfig, waitsForSetup: boolean) {
    this.#queue = queue;
    this.#planned = waitsForSetup ? new Map() : undefined;
    const lengthNs = script === undefined ? until - from : Infinity;
    this.#toleratedNs = Math.min(TOLERATED.maxNs, TOLERATED.shareOfWorkload * lengthNs);
  }

  get isWaiting(): boolean {
    return this.#planned !== undefined;
  }

  /** How much later the run ends. Until it has started, that is the time that its services may need to become ready. */
  get extensionNs(): number {
    return this.isWaiting ? this.#allowanceNs : this.delayNs;
  }

  /** Lets the run last up to this much longer while it waits for the services to become ready. */
  allowUntil(atNs: number): void {
    this.#allowanceNs = Math.max(this.#allowanceNs, atNs);
  }

  /** The present, in the scenario's times. */
  get now(): number {
    return this.#queue.now - this.delayNs;
  }

  /** Schedules an event at one of the scenario's times, which a tolerated wait may have made overdue. */
  plan(atNs: number, event: WorldEvent): void {
    const handle = this.#queue.scheduleAt(Math.max(this.#queue.now, atNs + this.delayNs), event);
    this.#planned?.set(event, { atNs, handle });
  }

  /** Whether an event that is due must wait. */
  holds(event: WorldEvent): boolean {
    if (this.isWaiting) this.#overdue.push(event);
    return this.isWaiting;
  }

  /** Ends the wait: chooses the delay, and reschedules the events that were held back or postponed. */
  start(): void {
    const { now } = this.#queue;
    const planned = this.#planned ?? new Map<never, never>();
    this.#planned = undefined;
    const mayBeLate = this.#allowanceNs > 0;
    if (mayBeLate) this.#queue.interrupt();

    // With nothing planned, a start after the scenario's duration must still leave the test its time.
    const latestStartNs = mayBeLate && planned.size === 0 ? 0 : now;
    const plannedStartNs = Math.min(latestStartNs, ...[...planned.values()].map(({ atNs }) => atNs));
    const waitNs = now - plannedStartNs;
    if (waitNs > this.#toleratedNs) this.delayNs = Math.ceil(waitNs / ms(1)) * ms(1);

    // A planned event that is postponed is rescheduled below instead.
    for (const event of this.#overdue.splice(0)) {
      if (this.delayNs === 0 || !planned.has(event as never)) this.#queue.scheduleAt(now, event);
    }
    if (this.delayNs === 0) return;

    for (const [event, { atNs, handle }] of planned) {
      this.#queue.cancel(handle);
      this.plan(atNs, event);
    }
  }
}
