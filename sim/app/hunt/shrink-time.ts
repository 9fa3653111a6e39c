/** Divides what is left of `--time` among a hunt's failures. */

/** Tracing and explaining a failure of services takes about this many runs, until one has been timed. */
const RUNS_PER_REPORT = 5;
/** A report may take this long after the deadline, as a run of the search may. */
const GRACE_MS = 10_000;

export interface TimeLeft {
  readonly deadlineMs: number;
  /** The mean wall time of the hunt's runs; 0 keeps no time for the first report. */
  readonly runMs: number;
}

export class ShrinkTime {
  readonly #deadlineMs: number;
  readonly #now: () => number;
  #failuresLeft: number;
  #reportMs: number;
  #shrinkUntilMs = Infinity;
  #shrunkAtMs: number | undefined;
  #started = 0;
  #hasExplained = false;

  constructor({ deadlineMs, runMs }: TimeLeft, failures: number, now = () => performance.now()) {
    this.#deadlineMs = deadlineMs;
    this.#failuresLeft = failures;
    this.#reportMs = RUNS_PER_REPORT * runMs;
    this.#now = now;
  }

  /** Each failure gets an equal share, less the time for its report. The first keeps at least half to shrink. */
  startFailure(): void {
    const nowMs = this.#now();
    if (this.#shrunkAtMs !== undefined) this.#reportMs = nowMs - this.#shrunkAtMs;
    const shareMs = (this.#deadlineMs - nowMs) / this.#failuresLeft;
    const keptMs = this.#started === 0 ? Math.min(this.#reportMs, shareMs / 2) : this.#reportMs;
    this.#shrinkUntilMs = nowMs + shareMs - keptMs;
    this.#shrunkAtMs = undefined;
    this.#failuresLeft -= 1;
    this.#started += 1;
  }

  /** A failure has been explained before shrinking. */
  noteExplained(): void {
    this.#hasExplained = true;
  }

  startReport(): void {
    this.#shrunkAtMs = this.#now();
  }

  get endsShrinking(): boolean {
    return this.#now() >= this.#shrinkUntilMs;
  }

  get isOver(): boolean {
    return this.#now() >= this.#deadlineMs + GRACE_MS;
  }

  /** True leaves a failure with only its file. The first is always explained, before or after shrinking. */
  get endsReport(): boolean {
    return (this.#started > 1 || this.#hasExplained) && this.isOver;
  }
}
