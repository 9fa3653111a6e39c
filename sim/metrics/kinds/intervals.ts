/** The intervals of one metric that have started and not ended. */
import type { EventMetric } from "../../protocol/metric.ts";
import { labelOf } from "../labels.ts";

/** What the figures need of an event, whether it was emitted or derived. */
export interface Emitted {
  readonly name: string;
  readonly data: unknown;
  readonly node: number;
  readonly time: number;
  readonly id: number;
}

export const fieldOf = ({ data }: Emitted, field: string): unknown =>
  (data as { readonly [field: string]: unknown } | null | undefined)?.[field];

export class StartedIntervals {
  readonly #metric: EventMetric;
  #starts = new Map<string, Emitted>();

  constructor(metric: EventMetric) {
    this.#metric = metric;
  }

  /** Their start events. */
  get open(): Emitted[] {
    return [...this.#starts.values()];
  }

  /** A repeated start does not restart the interval. Events are reused by their source, so it keeps a copy. */
  start(event: Emitted): void {
    const key = this.#keyOf(event);
    const { name, data, node, time, id } = event;
    // The field named by `elapsed` says how long the interval had already lasted at this event.
    const elapsed = this.#metric.elapsed === undefined ? 0 : Number(fieldOf(event, this.#metric.elapsed) ?? 0);
    if (!this.#starts.has(key)) this.#starts.set(key, { name, data, node, time: time - elapsed, id });
  }

  /** Returns the interval's length; undefined if none was open. */
  end(event: Emitted): number | undefined {
    const key = this.#keyOf(event);
    const start = this.#starts.get(key);
    this.#starts.delete(key);
    return start && event.time - start.time;
  }

  #keyOf(event: Emitted): string {
    const { by = [], key } = this.#metric;
    // Otherwise one node's progress would end the wait of another that is stuck.
    const owner = key === undefined ? event.node : fieldOf(event, key);
    const labels = by.map((field) => labelOf(fieldOf(event, field)));
    return `${labels.join("/")} ${typeof owner === "object" ? JSON.stringify(owner) : String(owner)}`;
  }
}
