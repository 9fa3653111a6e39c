/** How each client fared by itself: where the others are served, nobody sees in the whole that one is not. */
import type { TraceEvent } from "../trace/event.ts";
import type { MetricInfo, MetricMoment, MetricValues } from "./metric.ts";

export const clientMetrics = {
  "unavailable.worstClient": {
    unit: "duration",
    summary: "The longest time that any one client went without an answer (ok or mismatch) while it had operations pending. Operations that time out one after another are one wait.",
  },
} as const satisfies Record<string, MetricInfo>;

/** One client's wait since its last answer. */
interface Wait {
  readonly pending: number;
  /** Since when something has been pending without a change; meaningful while something is. */
  readonly sinceNs: number;
  readonly waitedNs: number;
  readonly began: MetricMoment;
}

export class ClientWaits {
  #waits = new Map<number, Wait>();
  #longestNs = 0;
  #longest: MetricMoment | undefined;

  invoke(event: TraceEvent): void {
    const wait = this.#waits.get(event.node);
    if (wait === undefined || (wait.pending === 0 && wait.waitedNs === 0)) {
      this.#waits.set(event.node, { pending: 1, sinceNs: event.time, waitedNs: 0, began: { event: event.id, timeNs: event.time } });
    } else this.#waits.set(event.node, { pending: wait.pending + 1, sinceNs: event.time, waitedNs: waitedNs(wait, event.time), began: wait.began });
  }

  /** An operation of its has ended; `isAnswer`: by an answer. */
  end(event: TraceEvent, isAnswer: boolean): void {
    const wait = this.#waits.get(event.node);
    if (wait === undefined) return;
    const lastedNs = waitedNs(wait, event.time);
    this.#note(lastedNs, wait);
    const pending = Math.max(0, wait.pending - 1);
    const began = isAnswer ? { event: event.id, timeNs: event.time } : wait.began;
    this.#waits.set(event.node, { pending, sinceNs: event.time, waitedNs: isAnswer ? 0 : lastedNs, began });
  }

  /** With what is under way at `nowNs`. */
  report(values: MetricValues, nowNs: number): void {
    for (const wait of this.#waits.values()) this.#note(waitedNs(wait, nowNs), wait);
    values["unavailable.worstClient"] = this.#waits.size === 0 ? null : this.#longestNs;
  }

  /** The last event before that wait: an answer, or the first operation that got none. */
  get longestBegan(): MetricMoment | undefined {
    return this.#longest;
  }

  copy(): ClientWaits {
    const copy = new ClientWaits();
    copy.#waits = new Map(this.#waits);
    copy.#longestNs = this.#longestNs;
    copy.#longest = this.#longest;
    return copy;
  }

  #note(lastedNs: number, { began }: Wait): void {
    if (lastedNs <= this.#longestNs) return;
    this.#longestNs = lastedNs;
    this.#longest = began;
  }
}

const waitedNs = ({ pending, sinceNs, waitedNs: before }: Wait, nowNs: number): number => (pending === 0 ? before : before + nowNs - sinceNs);
