/**
 * Decides when a test's `check` is attempted: after the workload, the faults and the calls of `client`, and again with
 * growing pauses until it passes. A call that ends during or after an attempt causes another.
 *
 * The test's driver calls `plan` once, `begin` at each CHECK timer, and `onAttemptEnd` after each attempt. A search is
 * a run that may end as soon as its verdict is known. A longer rerun repeats a failed run with more time, to see
 * whether it recovers.
 */
import { ms, seconds } from "../../kernel/time.ts";
import type { UserError } from "../../runtime/process.ts";
import { TEST_MACHINE } from "../../scenario/services/config.ts";
import { isAtRest } from "./at-rest.ts";
import type { RunningServices } from "./run.ts";

/** The timer of the test's machine at which `begin` is to be called. */
export const CHECK = "check";
const POLL_NS = ms(100);
const FIRST_WAIT_NS = ms(10);
const RETRY_NS = { first: ms(100), max: seconds(1) };
/** A failure has stopped changing once it has repeated this often with the same message. */
const STABLE_REPEATS = 2;
/** After the original end, a longer rerun pauses for a quarter of the time since that end. */
const LATE_BACKOFF_DIVISOR = 4;

export class CheckSchedule {
  attempts = 0;
  /** How many calls of `client` were in flight when the last attempt started. */
  racing = 0;
  readonly #run: RunningServices;
  /** When each call of `client` started that is in flight. */
  readonly #callsInFlight: () => readonly number[];
  #isRunning = false;
  #mayRetry = true;
  /** Set if a call of `client` has ended since the last attempt started. */
  #isStale = false;
  #lastFailure: { readonly message?: string | undefined; readonly repeats: number } = { repeats: 0 };
  /** When it stops waiting for calls of `client`. */
  #deadlineNs: number | undefined;

  constructor(run: RunningServices, callsInFlight: () => readonly number[]) {
    this.#run = run;
    this.#callsInFlight = callsInFlight;
  }

  /** Called when the workload starts. */
  plan(): void {
    const { now, delayNs } = this.#run.orchestrator;
    this.#after(Math.max(FIRST_WAIT_NS, this.#run.options.checkFromNs + delayNs - now + 1));
  }

  /** Whether an attempt starts now. A call that hangs gets half of the remaining time, so that `check` can still run. */
  begin(): boolean {
    const { now, hasActiveFaults } = this.#run.orchestrator;
    const { timeoutNs } = this.#run.options;
    if (!hasActiveFaults) {
      this.#deadlineNs ??= (now + this.#endNs) / 2;
      this.racing = this.#callsInFlight().filter((startedNs) => now < startedNs + timeoutNs).length;
      this.#isRunning = this.racing === 0 || now >= this.#deadlineNs;
    }
    if (!this.#isRunning) {
      this.#after(POLL_NS);
      return false;
    }

    this.attempts += 1;
    this.#isStale = false;
    this.#run.requests.lateWrites.onAttempt();
    return true;
  }

  /** `isFinal` forbids retries, such as after a bug in the test's own code, which a retry could only hide. */
  onAttemptEnd(error: UserError | undefined, isFinal = false): void {
    this.#isRunning = false;
    if (error === undefined) this.#run.requests.lateWrites.onPass(this.#run.orchestrator.now);
    if (isFinal) this.#mayRetry = false;
    else if (error !== undefined || this.#isStale) this.#after(this.#retryDelayNs(error));
    else if (this.#callsInFlight().length === 0) this.conclude();
  }

  /** Called when the checks have passed. Ends a search, unless a service's assertions or state can still fail it. */
  conclude(): void {
    const { orchestrator, callsAlways, endsAtRest } = this.#run;
    if (!callsAlways) orchestrator.conclude();
    else if (endsAtRest) orchestrator.concludeWhen(() => isAtRest(orchestrator));
  }

  onCallEnd(): void {
    if (this.attempts === 0 || !this.#mayRetry) return;
    this.#isStale = true;
    if (!this.#isRunning) this.#after(POLL_NS);
  }

  /** Why no attempt has started by the end of the run. */
  get whyNotStarted(): string {
    const { checkFromNs, durationNs } = this.#run.options;
    const isLate = checkFromNs >= durationNs || !this.#run.orchestrator.hasActiveFaults;
    return isLate ? "the workload or a series of faults lasted until the end" : "a fault lasted until the end";
  }

  /** A search skips to the last attempt once a failure has stopped changing, because only that one decides. */
  #retryDelayNs(error: UserError | undefined): number {
    const { isSearching, now } = this.#run.orchestrator;
    if (this.#run.options.originalDurationNs !== undefined && now >= this.#endNs) {
      return Math.max(RETRY_NS.max, Math.round((now - this.#endNs) / LATE_BACKOFF_DIVISOR));
    }
    const isSame = error !== undefined && error.message === this.#lastFailure.message && this.racing === 0;
    this.#lastFailure = { message: error?.message, repeats: isSame ? this.#lastFailure.repeats + 1 : 0 };
    const usualNs = Math.min(RETRY_NS.max, RETRY_NS.first * 2 ** (this.attempts - 1));
    if (!isSearching || this.#lastFailure.repeats < STABLE_REPEATS) return usualNs;
    this.#run.orchestrator.hasSkippedChecks = true;
    return Math.max(RETRY_NS.max, this.#endNs - RETRY_NS.max - now);
  }

  /** The end of the run. In a longer rerun it is the original end, up to which the schedule stays the same. */
  get #endNs(): number {
    const { durationNs, originalDurationNs = durationNs } = this.#run.options;
    return originalDurationNs + this.#run.orchestrator.delayNs;
  }

  #after(delayNs: number): void {
    this.#run.orchestrator.setTimer(TEST_MACHINE, CHECK, delayNs);
  }
}
