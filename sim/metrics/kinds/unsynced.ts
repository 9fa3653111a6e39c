/**
 * Holds back the events of `durable` metrics until their node's disk has the change that they report, so that a change
 * which a crash undoes is not counted. Offer each emitted event to `holds`, and count it later if `release` returns it.
 */
import type { EventMetric } from "../../protocol/metric.ts";
import type { TraceEvent } from "../../trace/event.ts";

const NONE: readonly TraceEvent[] = [];

export class UnsyncedEvents {
  readonly #names: ReadonlySet<string>;
  /** By node, once it has saved anything. A node without durable state has nothing to wait for. */
  readonly #held = new Map<number, TraceEvent[]>();

  constructor(metrics: readonly EventMetric[]) {
    const durable = metrics.filter((metric) => metric.durable === true);
    this.#names = new Set(durable.flatMap(({ event, start = event, cancel = event }) => [event, start, cancel]));
  }

  isDurable({ name }: TraceEvent): boolean {
    return this.#names.has(name);
  }

  /** Returns whether it keeps the event. Events are reused by their source, so it keeps a copy. */
  holds(event: TraceEvent): boolean {
    const held = this.#names.has(event.name) ? this.#held.get(event.node) : undefined;
    held?.push({ ...event });
    return held !== undefined;
  }

  /** Takes a `persist`, `synced`, `crash` or `end`, and returns the events that count from now on. */
  release({ kind, node, cause, name }: TraceEvent): readonly TraceEvent[] {
    if (this.#names.size === 0) return NONE;
    if (kind === "end") return [...this.#held.values()].flatMap((held) => held.splice(0));

    if (kind === "persist" && !this.#held.has(node)) this.#held.set(node, []);
    const held = this.#held.get(node);
    if (held === undefined || kind === "persist") return NONE;
    if (kind === "crash") {
      // A crash event's name says what the disk lost.
      const events = held.splice(0);
      return name === "nothing" ? events : NONE;
    }

    // A sync covers the handlers that had run when it started.
    const later = held.findIndex((event) => event.cause > cause);
    return held.splice(0, later < 0 ? held.length : later);
  }
}
