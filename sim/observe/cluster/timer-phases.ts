/**
 * Records how far each slow, repeating timer is into its period when the first fault starts. A sweep compares that over
 * seeds. A timer counts as repeating if it was set at boot or by its own handler.
 */
import { median } from "../../kernel/distribution.ts";
import { seconds } from "../../kernel/time.ts";
import type { TraceEvent, TraceSink } from "../../trace/event.ts";
import type { Run } from "../../run/run.ts";
import type { TimerPhase } from "../../result/sweep-facts.ts";

/** A timer is slow from a second on, or from this many network delays if that is less. */
const SLOW_DELAYS = 500;

export class TimerPhases implements TraceSink {
  readonly takesAnnotations = false;
  /** One for each name, once a fault has started. */
  atFault: TimerPhase[] | undefined;
  readonly #slowNs: number;
  /** By node and name. */
  readonly #running = new Map<string, { name: string; periodNs: number; sinceNs: number }>();
  /** The input that is being handled, and so sets any timer. `timer` is its name if it is a timer. */
  readonly #input = { node: -1, timeNs: 0, isBoot: false, timer: "" };

  constructor({ scenario }: Run) {
    this.#slowNs = Math.min(seconds(1), SLOW_DELAYS * median(scenario.world.network.latency));
  }

  event({ kind, node, name, time }: TraceEvent): void {
    if (this.atFault !== undefined) return;
    if (kind === "boot" || kind === "timer" || kind === "deliver" || kind === "invoke") {
      Object.assign(this.#input, { node, timeNs: time, isBoot: kind === "boot", timer: kind === "timer" ? name : "" });
    }
    if (kind !== "fault" || time === 0) return;

    // A timer whose period has already passed is no longer running. Sorting makes the choice among nodes stable.
    const phases = [...this.#running]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([, { sinceNs, ...timer }]) => ({ ...timer, elapsedNs: time - sinceNs }))
      .filter(({ periodNs, elapsedNs }) => elapsedNs <= periodNs);

    const lastByName = new Map(phases.map((phase) => [phase.name, phase]));
    this.atFault = [...lastByName.values()];
  }

  /** Called when a handler sets a timer. A timer that a message sets is a timeout, and has no period. */
  timerSet(name: string, periodNs: number): void {
    if (this.atFault !== undefined || periodNs < this.#slowNs) return;
    const { node, timeNs, isBoot, timer } = this.#input;
    if (isBoot || timer === name) this.#running.set(`${node} ${name}`, { name, periodNs, sinceNs: timeNs });
    else this.#running.delete(`${node} ${name}`);
  }
}
