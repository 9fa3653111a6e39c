/**
 * How many steps run between two reads of the wall clock. A slow protocol gets few, so that a slow run is not mistaken
 * for a handler that never returns.
 */
export class Pace {
  /** Steps of the queue. */
  steps = FEW_STEPS;

  get isSlow(): boolean {
    return this.steps <= FEW_STEPS;
  }

  /** Wall time that these steps took. */
  took(ms: number): void {
    if (ms > SLOW_MS) this.steps = Math.max(1, Math.floor((this.steps * SLOW_MS) / ms));
    else if (ms < FAST_MS) this.steps = Math.min(MOST_STEPS, this.steps * 4);
  }
}

const FEW_STEPS = 1000;
const FAST_MS = 20;
const SLOW_MS = 100;
const MOST_STEPS = 100_000;
