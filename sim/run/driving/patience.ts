/**
 * Limits a run's wall time, so that a protocol whose handlers return, but slowly, cannot hold up a campaign for hours.
 */
import { countOf, formatDuration } from "../../explain/index.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { wallMs } from "../../platform/clock.ts";

/** Thrown if a run takes far too long, although each of its handlers returns. */
export class SlowRunError extends Error {
  override readonly name = "SlowRunError";
}

/** The number of steps to which the time limit applies. */
const STRETCH = 100_000;

export class WallClockLimit {
  readonly #ms: number;
  #sinceMs = wallMs();
  #steps = 0;

  /** `ms` is the wall time that is allowed for each {@link STRETCH} of steps. */
  constructor(ms: number) {
    this.#ms = ms;
  }

  /** Counts finished steps. Throws a SlowRunError if they have exceeded the time limit. */
  spend(steps: number): void {
    const tookMs = wallMs() - this.#sinceMs;
    this.#steps += steps;
    if (this.#steps >= STRETCH) {
      this.#steps = 0;
      this.#sinceMs = wallMs();
    } else if (tookMs > this.#ms) {
      throw new SlowRunError(
        `the run is too slow: ${countOf(this.#steps, "step")} in ${formatDuration(Math.round(tookMs) * NS_PER_MS)}`,
      );
    }
  }
}
