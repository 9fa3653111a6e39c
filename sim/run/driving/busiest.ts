/**
 * Samples a run's recent messages and timers, so that the error for a run that never ends can say what it kept doing.
 */
import { increment } from "../../data/maps.ts";
import { sumBy } from "../../data/sum.ts";
import { listOf } from "../../explain/index.ts";
import type { TraceEvent } from "../../trace/event.ts";

/** Only the first `SAMPLED` of every `PERIOD` events are sampled. They are consecutive, so they show a whole cycle. */
const PERIOD = 256;
const SAMPLED = 16;
/** The size of the ring buffer of samples. */
const KEPT = 64;
const MAX_NAMED = 3;
/** A rarer input, such as a heartbeat, is taken not to be part of the cycle. */
const LEAST_SHARE = 0.125;

export class BusiestInputs {
  readonly #recent: Pick<TraceEvent, "kind" | "name" | "node" | "peer">[] = [];
  #count = 0;

  event(event: TraceEvent): void {
    if (event.id % PERIOD >= SAMPLED || event.id < PERIOD) return;
    const { kind, name, node, peer } = event;
    if (kind === "deliver" || kind === "timer") this.#recent[this.#count++ % KEPT] = { kind, name, node, peer };
  }

  /** The types of the frequent messages and timers, whichever nodes had them. */
  get names(): string[] {
    const recentNames = this.#recent.map(({ name }) => name);
    const isFrequent = (name: string): boolean =>
      recentNames.filter((other) => other === name).length >= LEAST_SHARE * recentNames.length;
    return [...new Set(recentNames)].filter(isFrequent).sort();
  }

  /** `; its last inputs were mostly Ping from n1 to n2 and Pong from n2 to n1`, or nothing if none stands out. */
  clause(nameOf: (endpoint: number) => string): string {
    const counts = new Map<string, number>();
    for (const { kind, name, node, peer } of this.#recent) {
      const text =
        kind === "timer" ? `${nameOf(node)}'s timer ${name}` : `${name} from ${nameOf(peer)} to ${nameOf(node)}`;
      increment(counts, text);
    }
    const busiest = [...counts].sort(([, a], [, b]) => b - a).slice(0, MAX_NAMED);
    // They stand out only if they are more than half of the samples.
    if (2 * sumBy(busiest, ([, count]) => count) <= this.#recent.length) return "";
    return `; its last inputs were mostly ${listOf(busiest.map(([text]) => text).sort())}`;
  }
}
