/**
 * One assertion can catch two bugs, as in "task 7 is missing" and "task 7 is started". Shrinking therefore keeps the
 * words of the test's message, unless that leaves a scenario that is too large to read.
 */
import { isOtherWording } from "../../explain/free-text.ts";
import type { Failure } from "../../campaign/jobs/job.ts";

/** Faults and calls together. */
const READABLE_SIZE = 12;
/** After so many refusals in a row, the message probably has words that vary, such as generated names. */
const MAX_REFUSALS = 4;

/** False unless both are exceptions, or failures of a test of services. */
export const hasOtherMessage = (a: Failure, b: Failure): boolean =>
  a.words !== undefined && b.words !== undefined && isOtherWording(a.words, b.words);

export class MessageGuard {
  readonly #target: Failure;
  readonly #size: () => number;
  #isStrict = true;
  #hasRefused = false;
  #refusalsInRow = 0;

  /** `size` is that of the smallest scenario so far. */
  constructor(target: Failure, size: () => number) {
    this.#target = target;
    this.#size = size;
  }

  /** Whether a candidate that fails at the same assertion may replace that scenario. */
  allows(failure: Failure): boolean {
    const isRefused = this.#isStrict && hasOtherMessage(failure, this.#target);
    this.#hasRefused ||= isRefused;
    this.#refusalsInRow = isRefused ? this.#refusalsInRow + 1 : 0;
    return !isRefused;
  }

  /** Further strict attempts would only use up the budget. */
  get isHopeless(): boolean {
    return this.#isStrict && this.#refusalsInRow >= MAX_REFUSALS && this.#size() > READABLE_SIZE;
  }

  /** Allows any message from now on, if the scenario is large and that may help. Returns whether it did. */
  relax(): boolean {
    if (!this.#hasRefused || this.#size() <= READABLE_SIZE) return false;
    this.#isStrict = false;
    return true;
  }
}
