/** Records the long timers that services set in one run. A hunt uses them to choose how long its faults last. */
import { seconds } from "../kernel/time.ts";

/** Shorter timers are ignored, because the usual faults already outlast them. */
const MIN_TIMER_NS = seconds(1);
/** Such a delay only keeps a process alive. */
const NEVER_NS = seconds(10 * 86_400);
const MAX_TIMERS = 256;

export interface LoggedTimer {
  readonly node: string;
  readonly source: "sleep" | "expiry" | "period";
  /** The function that set it, or the statement that has the expiry or the period. */
  readonly name: string;
  readonly delayNs: number;
}

export class TimerLog {
  readonly #timers = new Map<string, LoggedTimer>();

  /** Records a timer. Among similar delays, as with jitter or the remainders of one sleep, it keeps the longest. */
  add(node: string, source: LoggedTimer["source"], name: string, delayNs: number): void {
    if (!(delayNs >= MIN_TIMER_NS && delayNs < NEVER_NS)) return;
    // Delays are similar if they lie between the same two powers of two, in seconds.
    const key = `${node} ${source} ${name} ${Math.clz32(delayNs / MIN_TIMER_NS)}`;
    // When the log is full, a new key counts as infinitely long, so that it is not added.
    const knownNs = this.#timers.get(key)?.delayNs ?? (this.#timers.size < MAX_TIMERS ? 0 : Infinity);
    if (delayNs > knownNs) this.#timers.set(key, { node, source, name, delayNs });
  }

  // oxlint-disable-next-line id-denylist -- part of the exported class's interface
  get all(): LoggedTimer[] {
    return [...this.#timers.values()];
  }
}
