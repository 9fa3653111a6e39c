/** Finds the timers that no fault of a hunt outlasted, such as a lease of 30 s if the longest outage lasted 4 s. */
import { expiryNs, type ProtocolTimer } from "../../explain/remarks/checks.ts";
import { seconds } from "../../kernel/time.ts";
import type { Outcome } from "../jobs/job.ts";

/**
 * Identifies a timer. A real service's timers (those with a `source`) share names such as `setTimeout`, so their
 * key also has the delay's order of magnitude: 4 s and 7 s count as one timer, and 9 s as another.
 */
const timerKey = ({ name, source, service = "", delayNs }: ProtocolTimer): string =>
  source === undefined ? name : `${name} ${service} ${Math.clz32(delayNs / seconds(1))}`;

export class TimerTally {
  readonly #timers = new Map<string, ProtocolTimer>();
  longestFaultNs = 0;

  add({ timers = [], longestFaultNs = 0 }: Outcome): void {
    this.longestFaultNs = Math.max(this.longestFaultNs, longestFaultNs);
    for (const timer of timers) {
      const key = timerKey(timer);
      if (expiryNs(timer) >= expiryNs(this.#timers.get(key) ?? timer)) this.#timers.set(key, timer);
    }
  }

  /** The longest first. */
  get longerTimers(): ProtocolTimer[] {
    return [...this.#timers.values()]
      .filter((timer) => expiryNs(timer) >= this.longestFaultNs)
      .sort((a, b) => b.delayNs - a.delayNs);
  }
}
