/**
 * When each kind of operation recovered from the last fault. Reads that succeed must not hide writes that do not.
 *
 * A kind is an operation's name, such as `write`. Each kind's attempts are tracked from the last fault until one of
 * them completes. The recovery is the first completion, of any kind, of an operation that started after that fault.
 *
 * `progress.ts` calls `invoke` and `end` for each operation, and `restart` when a fault starts or ends. The other
 * methods are queries, in which `endNs` is the end of the run.
 */
import type { TraceEvent } from "../trace/event.ts";

/** The attempts of one kind of operation since the last fault. Times are -1 until they occur. */
interface Attempts {
  /** The kind. */
  readonly f: string;
  readonly firstNs: number;
  count: number;
  completedNs: number;
  /** The last failure or timeout before `completedNs`. */
  failedNs: number;
  /** An attempt failed although it started after another kind of operation had completed again. */
  failedAfterRecovery: boolean;
}

/** A kind counts as abandoned only if its earlier share of the operations predicts at least this many attempts. */
const MIN_EXPECTED = 10;
/** Fewer attempts than this are too few to call a kind abandoned, or delayed because all of them failed. */
const MIN_ATTEMPTS = 3;
/** An operation that has waited less may be merely in flight. */
export const LONG_WAIT_NS = 1_000_000_000;

export class ProgressByKind {
  readonly #attempts = new Map<string, Attempts>();
  /** By kind: all attempts of the run. */
  readonly #totals = new Map<string, number>();
  /** Operation numbers: the next one, the first after the last fault, and the first after the recovery from it. */
  #next = 0;
  #first = 0;
  #firstAfterRecovery = Infinity;

  /** A fault started or ended, so earlier attempts no longer count. */
  restart(): void {
    this.#attempts.clear();
    this.#first = this.#next;
    this.#firstAfterRecovery = Infinity;
  }

  /** Here and in `end`, `operation` is the operation's position among the invocations. */
  invoke({ name: f, time: firstNs }: TraceEvent, operation: number): void {
    this.#next = Math.max(this.#next, operation + 1);
    this.#totals.set(f, (this.#totals.get(f) ?? 0) + 1);

    const known = this.#attempts.get(f);
    if (known !== undefined) known.count += 1;
    else {
      this.#attempts.set(f, {
        f,
        firstNs,
        count: 1,
        completedNs: -1,
        failedNs: -1,
        failedAfterRecovery: false,
      });
    }
  }

  /** Records an outcome. An operation from before the last fault, or of a kind that has since completed, is ignored. */
  end({ name, time }: TraceEvent, operation: number, isCompleted: boolean): void {
    const attempts = this.#attempts.get(name);
    if (attempts === undefined || operation < this.#first || attempts.completedNs >= 0) return;

    if (isCompleted) {
      attempts.completedNs = time;
      this.#firstAfterRecovery = Math.min(this.#firstAfterRecovery, this.#next);
      return;
    }
    attempts.failedNs = time;
    attempts.failedAfterRecovery ||= operation >= this.#firstAfterRecovery;
  }

  /** The first of `kinds` that was common before the last fault and absent after it, like polls with no consumer. */
  abandoned(kinds: readonly string[]): string | undefined {
    const attemptsAfter = [...this.#attempts.values()].reduce((sum, { count }) => sum + count, 0);
    const attemptsBefore = [...this.#totals.values()].reduce((sum, count) => sum + count, 0) - attemptsAfter;

    for (const [f, count] of this.#totals) {
      if (!kinds.includes(f) || this.#attempts.has(f)) continue;
      const expected = (count / attemptsBefore) * attemptsAfter;
      if (count >= MIN_ATTEMPTS && expected >= MIN_EXPECTED) return f;
    }
    return undefined;
  }

  /**
   * The kinds that the last fault delayed. The wait counts from a kind's first attempt, so a rare operation that is
   * first attempted late, and then completes quickly, is not among them.
   */
  delayed(endNs: number): Attempts[] {
    return [...this.#attempts.values()].filter(({ firstNs, completedNs, failedNs, failedAfterRecovery, count }) => {
      const isIncomplete = completedNs < 0;
      // A failure counts if it came after the recovery, or if several attempts all lack a completion.
      if (failedNs >= 0) return failedAfterRecovery || (isIncomplete && count >= MIN_ATTEMPTS);
      const waitedNs = (isIncomplete ? endNs : completedNs) - firstNs;
      return waitedNs >= LONG_WAIT_NS;
    });
  }

  /** The delayed kind that completed last, if that was well after `afterNs`. */
  lastToRecover(afterNs: number, endNs: number): Attempts | undefined {
    const late = this.delayed(endNs).filter(({ completedNs }) => completedNs - afterNs >= LONG_WAIT_NS);
    return late.sort((a, b) => b.completedNs - a.completedNs)[0];
  }

  hasCompleted(f: string): boolean {
    return (this.#attempts.get(f)?.completedNs ?? -1) >= 0;
  }
}
