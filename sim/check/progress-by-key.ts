/** Progress of each key. Operations on the other keys must not hide one that is blocked permanently. */
import type { TraceEvent } from "../trace/event.ts";
import { MAX_FALSE_ALARMS, MIN_ATTEMPTS } from "./progress-stalls.ts";

/** The operations on a key since its last response. */
export interface BlockedKey {
  readonly key: string;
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
  /** So many of them timed out again after the limit that independent timeouts do not explain it. */
  readonly isProven: boolean;
}

/** Without proof, so many keys and such a share of the operations are worth a warning. */
const MANY_KEYS = 10;
const LARGE_SHARE = 0.25;

/** Takes only the operations that started after the last fault. */
export class ProgressByKey {
  readonly #waiting = new Map<string, BlockedKey>();
  readonly #pending = new Map<number, Omit<Timeout, "key">>();
  #log: Timeout[] = [];
  /** When the last attempt started that timed out on a key that responded later. */
  #recoveredNs = -1;
  /** When the last attempt started that got a response. Later timeouts say nothing about particular keys. */
  #respondedNs = -1;
  #attempts = 0;
  #ended = 0;
  #timeouts = 0;

  restart(): void {
    this.#waiting.clear();
    this.#pending.clear();
    this.#log = [];
    this.#recoveredNs = -1;
    this.#respondedNs = -1;
    this.#ended = 0;
    this.#timeouts = 0;
  }

  invoke({ key, time, id, operation }: TraceEvent): void {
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

  end({ key, kind, operation }: TraceEvent): void {
    const { startNs = 0, attempt = 0 } = this.#pending.get(operation) ?? {};
    this.#pending.delete(operation);
    this.#ended += 1;

    const waiting = this.#waiting.get(key);
    if (kind !== "info") {
      if (waiting?.timeouts) this.#recoveredNs = Math.max(this.#recoveredNs, waiting.lastAttemptNs);
      this.#respondedNs = Math.max(this.#respondedNs, startNs);
      this.#waiting.delete(key);
      return;
    }

    this.#timeouts += 1;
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
      const usualShare = (this.#timeouts - timeouts + 1) / (this.#ended - timeouts + 2);
      let expected = this.#waiting.size;
      for (let attempt = 0; attempt < timeouts; attempt += 1) expected *= usualShare;
      return expected < MAX_FALSE_ALARMS;
    });
  }

  /** Pools the keys' attempts that started after the deadline and after the last timeout that was temporary. */
  blockedTogether(sinceNs: number, withinNs: number): BlockedKeys | undefined {
    const deadlineNs = sinceNs + withinNs;
    const fromNs = Math.max(deadlineNs, this.#recoveredNs);
    const late = this.#log
      .filter(({ startNs }) => startNs > fromNs && startNs <= this.#respondedNs)
      .sort((a, b) => a.attempt - b.attempt);
    const keys = new Set(late.map(({ key }) => key));
    const [first] = late;
    if (first === undefined || keys.size < MIN_ATTEMPTS) return undefined;

    const share = (late.length + 1) / (late.at(-1)!.attempt - first.attempt + 3);
    const repeats = late.filter(
      ({ key, startNs }) => key.fromNs > this.#recoveredNs && startNs - key.fromNs > withinNs,
    );
    const probability = repeats.reduce((product) => product * share, keys.size);
    const isProven = new Set(repeats.map(({ key }) => key)).size >= MIN_ATTEMPTS && probability < MAX_FALSE_ALARMS;

    const isSuspicious = this.#recoveredNs <= deadlineNs && keys.size >= MANY_KEYS && share >= LARGE_SHARE;
    if (!isProven && !isSuspicious) return undefined;
    return { first: (repeats[0] ?? first).key, keys: keys.size, timeouts: late.length, isProven };
  }
}
