/**
 * When each client, or each kind of operation, first completed an operation that began after the last fault. Kinds are
 * followed too because reads that succeed must not hide writes that do not. The earliest completion is the *recovery*.
 */
import { sum } from "../data/sum.ts";
import type { Attempt } from "./progress-waits.ts";

/** The attempts of one client or one kind since the last fault. */
export interface Attempts {
  readonly first: Attempt;
  count: number;
  /** Infinity until one completes. */
  completedNs: number;
  /** One that failed or timed out before that. An attempt from after the recovery takes precedence. */
  failed?: Attempt;
}

/** A kind counts as abandoned only if its earlier share of the operations predicts at least this many attempts. */
const MIN_EXPECTED = 10;
/** Fewer attempts than this are too few to call a kind abandoned, or delayed because all of them failed. */
const MIN_ATTEMPTS = 3;
/** An operation that has waited less may be merely in flight. */
export const LONG_WAIT_NS = 1_000_000_000;

export const attemptsFrom = (first: Attempt): Attempts => ({ first, count: 1, completedNs: Infinity });

export const hasCompleted = (attempts: Attempts | undefined): boolean => Number.isFinite(attempts?.completedNs);

export class Completions<Name> extends Map<Name, Attempts> {
  /** The number of attempts in the whole run. */
  readonly totals = new Map<Name, number>();

  invoke(name: Name, attempt: Attempt): void {
    this.totals.set(name, (this.totals.get(name) ?? 0) + 1);
    const known = this.get(name);
    if (known === undefined) this.set(name, attemptsFrom(attempt));
    else known.count += 1;
  }

  end(name: Name, attempt: Attempt, isCompleted: boolean): void {
    const attempts = this.get(name)!;
    if (hasCompleted(attempts)) return;
    if (isCompleted) attempts.completedNs = attempt.endNs;
    else if (!attempts.failed?.isAfterRecovery) attempts.failed = attempt;
  }

  /** The first of `names` that was common before the last fault and absent after it, like polls with no consumer. */
  abandoned(names: readonly Name[]): Name | undefined {
    const attemptsAfter = sum(Array.from(this.values(), ({ count }) => count));
    const attemptsBefore = sum([...this.totals.values()]) - attemptsAfter;
    return names.find((name) => {
      const count = this.totals.get(name) ?? 0;
      return !this.has(name) && count >= MIN_ATTEMPTS && (count / attemptsBefore) * attemptsAfter >= MIN_EXPECTED;
    });
  }

  /**
   * Those that the last fault delayed, in a run that ends at `endNs`. The wait counts from the first attempt, so a rare
   * operation that is first attempted late, and then completes quickly, is not among them.
   */
  delayed(endNs: number): Attempts[] {
    return [...this.values()].filter(({ first, completedNs, failed, count }) => {
      // A failure counts if it came after the recovery, or if several attempts all lack a completion.
      if (failed !== undefined) return failed.isAfterRecovery || (completedNs === Infinity && count >= MIN_ATTEMPTS);
      return Math.min(completedNs, endNs) - first.startNs >= LONG_WAIT_NS;
    });
  }
}
