/** How long a run may take for what it does: a protocol that comes back each time, and late, must not hold up a campaign for hours. */
import { countOf, formatDuration } from "../../explain/index.ts";
import { NS_PER_MS } from "../../kernel/time.ts";
import { wallMs } from "../../platform/clock.ts";

/** A run takes far longer than others, though its protocol comes back. */
export class SlowRunError extends Error {
  override readonly name = "SlowRunError";
}

/** Steps of the queue that are counted together. */
const STRETCH = 100_000;

export class Patience {
  readonly #ms: number;
  #sinceMs = wallMs();
  #steps = 0;

  /** Wall time for each stretch of steps, in milliseconds. */
  constructor(ms: number) {
    this.#ms = ms;
  }

  /** So many steps are done. Throws a SlowRunError where there is no patience left. */
  spend(steps: number): void {
    const tookMs = wallMs() - this.#sinceMs;
    this.#steps += steps;
    if (this.#steps >= STRETCH) [this.#steps, this.#sinceMs] = [0, wallMs()];
    else if (tookMs > this.#ms)
      throw new SlowRunError(
        `the run is too slow: ${countOf(this.#steps, "step")} in ${formatDuration(Math.round(tookMs) * NS_PER_MS)}`,
      );
  }
}
