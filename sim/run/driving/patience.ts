/**
 * Limits a run's CPU time, so that a protocol whose handlers return, but slowly, cannot hold up a campaign for hours.
 */
import { countOf, formatDuration } from "../../explain/index.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { processCpuMs, wallMs } from "../../platform/clock.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { hostingOf, wallLimitMs } from "../subject.ts";

/** Thrown if a run takes far too long, although each of its handlers returns. */
export class SlowRunError extends Error {
  override readonly name = "SlowRunError";
}

/** The number of steps to which the time limit applies. */
const STRETCH = 100_000;
/** Those steps may take this multiple of the limit on one handler. */
export const SLOW_RUN_FACTOR = 10;

export class SlowRunLimit {
  readonly #ms: number;
  readonly #clockMs: () => number;
  #sinceMs: number;
  #steps = 0;

  /** `ms` is the time that is allowed for each {@link STRETCH} of steps. */
  constructor(ms: number, scenario: Scenario) {
    this.#ms = wallLimitMs(ms, scenario);
    // Real programs use their CPU time in other processes.
    this.#clockMs = hostingOf(scenario.protocol).isNative(scenario) ? wallMs : processCpuMs;
    this.#sinceMs = this.#clockMs();
  }

  /** Counts finished steps. Throws a SlowRunError if they have exceeded the time limit. */
  spend(steps: number): void {
    const tookMs = this.#clockMs() - this.#sinceMs;
    this.#steps += steps;
    if (this.#steps >= STRETCH) {
      this.#steps = 0;
      this.#sinceMs = this.#clockMs();
    } else if (tookMs > this.#ms) {
      throw new SlowRunError(
        `the run is too slow: ${countOf(this.#steps, "step")} in ${formatDuration(Math.round(tookMs) * NS_PER_MS)}`,
      );
    }
  }
}
