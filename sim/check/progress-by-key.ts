/**
 * Checks that each key makes progress after the faults. Successes on other keys must not hide one that is blocked.
 *
 * A key is *waiting* from an invocation until the next response on that key. The *limit* (`withinNs`) is the time
 * within which an operation should succeed again.
 *
 * Any operation may time out, so a series of timeouts is evidence only if it is improbable. If a share `p` of all
 * operations time out, `n` in a row have the probability `p ** n`. Multiplied by the number of waiting keys, that
 * must be below `MAX_FALSE_ALARMS`. With p = 10% and 5 keys, 3 timeouts give 0.005, which is too likely, and 4 give
 * 0.0005.
 *
 * `blocked` tests each key alone. `blockedTogether` pools the keys that had too few attempts each.
 */
import type { TraceEvent } from "../trace/event.ts";
import { MAX_FALSE_ALARMS, MIN_ATTEMPTS } from "./progress-stalls.ts";

/** The operations on a key since its last response. */
export interface BlockedKey {
  readonly key: string;
  /** The first of these operations: when it was invoked, the id of that event, and its number. */
  readonly fromNs: number;
  readonly event: number;
  readonly firstOperation: number;
  lastAttemptNs: number;
  timeouts: number;
}

interface Timeout {
  readonly key: BlockedKey;
  readonly startNs: number;
  /** Its position among the attempts. */
  readonly attempt: number;
}

/** Keys that timed out and never responded again. Each had too few attempts to prove anything alone. */
export interface BlockedKeys {
  readonly first: BlockedKey;
  readonly keys: number;
  readonly timeouts: number;
  /** True if the repeated timeouts are too many to be chance. False if the keys are only suspicious. */
  readonly isProven: boolean;
}

/** Without proof, a warning needs at least this many keys, and timeouts in this share of the attempts. */
const MANY_KEYS = 10;
const LARGE_SHARE = 0.25;

/** Give it only the operations that started after the last fault. */
export class ProgressByKey {
  readonly #waiting = new Map<string, BlockedKey>();
  readonly #pending = new Map<number, Omit<Timeout, "key">>();
  /** The timeouts on waiting keys, in the order in which they occurred. */
  #log: Timeout[] = [];
  /** The start of the latest attempt whose timeout was temporary: its key responded afterwards. */
  #recoveredNs = -1;
  /** The start of the latest attempt that got a response. After it everything timed out, which singles out no key. */
  #respondedNs = -1;
  #attempts = 0;
  #ended = 0;
  #timeouts = 0;

  /** Forgets the operations so far, so that only later ones count. */
  restart(): void {
    this.#waiting.clear();
    this.#pending.clear();
    this.#log = [];
    this.#recoveredNs = -1;
    this.#respondedNs = -1;
    this.#ended = 0;
    this.#timeouts = 0;
  }

  /** Here and in `end`, `operation` is the operation's position among the invocations. */
  invoke({ key, time, id }: TraceEvent, operation: number): void {
    if (key === "") return;
    this.#pending.set(operation, { startNs: time, attempt: this.#attempts++ });
    if (this.#waiting.has(key)) return;
    this.#waiting.set(key, {
      key,
      fromNs: time,
      event: id,
      firstOperation: operation,
      lastAttemptNs: time,
      timeouts: 0,
    });
  }

  /** Records a completion. The kind `info` has no known outcome and counts as a timeout. Any other is a response. */
  end({ key, kind }: TraceEvent, operation: number): void {
    const { startNs = 0, attempt = 0 } = this.#pending.get(operation) ?? {};
    this.#pending.delete(operation);
    this.#ended += 1;

    const waiting = this.#waiting.get(key);
    if (kind !== "info") {
      const hadTimedOut = waiting !== undefined && waiting.timeouts > 0;
      if (hadTimedOut) this.#recoveredNs = Math.max(this.#recoveredNs, waiting.lastAttemptNs);
      this.#respondedNs = Math.max(this.#respondedNs, startNs);
      this.#waiting.delete(key);
      return;
    }

    this.#timeouts += 1;
    // If the key has responded since this attempt started, the timeout was temporary.
    if (waiting === undefined || operation < waiting.firstOperation) {
      this.#recoveredNs = Math.max(this.#recoveredNs, startNs);
      return;
    }

    this.#log.push({ key: waiting, startNs, attempt });
    waiting.timeouts += 1;
    waiting.lastAttemptNs = Math.max(waiting.lastAttemptNs, startNs);
  }

  /** A key that still timed out after the limit, more often in a row than the other keys' timeouts explain. */
  blocked(withinNs: number): BlockedKey | undefined {
    const suspects = [...this.#waiting.values()].filter(
      ({ timeouts, fromNs, lastAttemptNs }) => timeouts >= MIN_ATTEMPTS && lastAttemptNs - fromNs > withinNs,
    );
    return suspects.find(({ timeouts }) => {
      // The share of timeouts among all other operations, smoothed so that it is neither 0 nor 1.
      const otherTimeoutShare = (this.#timeouts - timeouts + 1) / (this.#ended - timeouts + 2);
      let expectedFalseAlarms = this.#waiting.size;
      for (let attempt = 0; attempt < timeouts; attempt += 1) expectedFalseAlarms *= otherTimeoutShare;
      return expectedFalseAlarms < MAX_FALSE_ALARMS;
    });
  }

  /**
   * Pools the timeouts of all waiting keys. Only attempts count that started more than the limit after `sinceNs`,
   * and after the last temporary timeout. Undefined unless they prove, or strongly suggest, that keys are blocked.
   */
  blockedTogether(sinceNs: number, withinNs: number): BlockedKeys | undefined {
    const deadlineNs = sinceNs + withinNs;
    const fromNs = Math.max(deadlineNs, this.#recoveredNs);
    const lateTimeouts = this.#log
      .filter(({ startNs }) => startNs > fromNs && startNs <= this.#respondedNs)
      .sort((a, b) => a.attempt - b.attempt);
    const keys = new Set(lateTimeouts.map(({ key }) => key));
    const [first] = lateTimeouts;
    if (first === undefined || keys.size < MIN_ATTEMPTS) return undefined;

    // The share of timeouts among the attempts from the first late timeout to the last, smoothed as in `blocked`.
    const attemptCount = lateTimeouts.at(-1)!.attempt - first.attempt + 1;
    const timeoutShare = (lateTimeouts.length + 1) / (attemptCount + 2);

    // A repeat is a timeout on a key that had already been waiting for longer than the limit.
    const repeats = lateTimeouts.filter(
      ({ key, startNs }) => key.fromNs > this.#recoveredNs && startNs - key.fromNs > withinNs,
    );
    const repeatedKeys = new Set(repeats.map(({ key }) => key));
    const expectedFalseAlarms = repeats.reduce((product) => product * timeoutShare, keys.size);
    const isProven = repeatedKeys.size >= MIN_ATTEMPTS && expectedFalseAlarms < MAX_FALSE_ALARMS;

    const isSuspicious = this.#recoveredNs <= deadlineNs && keys.size >= MANY_KEYS && timeoutShare >= LARGE_SHARE;
    if (!isProven && !isSuspicious) return undefined;
    return { first: (repeats[0] ?? first).key, keys: keys.size, timeouts: lateTimeouts.length, isProven };
  }
}
