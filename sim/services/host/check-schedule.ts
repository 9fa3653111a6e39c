/** Decides when a test's `check` is attempted: after the workload, the faults and the calls, and again until it passes. */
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
const STABLE_REPEATS = 2;
/** A longer rerun waits for this part of the time that it has added. */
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

  /** `isFinal`: a retry could only hide the error, as one in the test's own code. */
  onAttemptEnd(error: UserError | undefined, isFinal = false): void {
    this.#isRunning = false;
    if (error === undefined) this.#run.requests.lateWrites.onPass(this.#run.orchestrator.now);
    if (isFinal) this.#mayRetry = false;
    else if (error !== undefined || this.#isStale) this.#after(this.#retryDelayNs(error));
    else if (this.#callsInFlight().length === 0) this.conclude();
  }

  /** Called when the checks have passed. Ends a run that is only searching, unless something else can still fail it. */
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

  /** At the end of the run, if no attempt has started. */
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

  /** A longer rerun keeps the original's schedule up to here. */
  get #endNs(): number {
    const { durationNs, originalDurationNs = durationNs } = this.#run.options;
    return originalDurationNs + this.#run.orchestrator.delayNs;
  }

  #after(delayNs: number): void {
    this.#run.orchestrator.setTimer(TEST_MACHINE, CHECK, delayNs);
  }
}
