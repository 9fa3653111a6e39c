/**
 * Tracks how long the test waited, and defines when a wait is a hang. `Waits` keeps two records: each call of the
 * workload (an attempt), and each time that a machine of the test sent data and got nothing back (a silence).
 */
import { ms, seconds } from "../../kernel/time.ts";
import type { TraceEvent } from "../../trace/event.ts";
import type { Span } from "./test-calls.ts";

export const WAIT = {
  /** Just below the shortest timeout that tests commonly use. */
  longNs: ms(400),
  /** No shorter wait is a hang. */
  hangNs: seconds(2),
  /** A call that a verdict depends on gets this long. */
  hopelessNs: seconds(10),
  /** Fewer failed calls in a row do not show that a service has stopped. */
  calls: 5,
};

/** The definition of a hang. `usualNs` is the longest that the same wait took when it ended well. */
export const hangsAfterNs = (usualNs: number): number => Math.max(WAIT.hangNs, 3 * usualNs);

/** For a wait that a failure ended: whether that can have been a timeout. */
export const isTimeout = (fromNs: number, untilNs: number): boolean => untilNs - fromNs >= WAIT.longNs;

/** A kernel sends these, even for a program that is stuck. */
const HANDSHAKE = new Set(["SYN", "SYN-ACK", "ACK"]);
const CLOSING = new Set(["FIN", "RST"]);

/** A machine of the test had sent data to an instance, and got nothing back. */
type Silence = Span & { readonly machine: string };

/** One call. `untilNs` and `isOk` are unset while it is in flight. */
export interface Attempt {
  readonly fromNs: number;
  readonly event: number;
  untilNs?: number;
  isOk?: boolean;
}

export class Waits {
  /** The calls of the workload's clients. */
  readonly attempts: Attempt[] = [];
  /** A call hangs after this time. It grows with the slowest call that has succeeded. */
  hangNs = WAIT.hangNs;
  /** A replica may serve local reads although its cluster is stuck, so only writes show a recovery. */
  readonly ignoresReads: boolean;
  readonly #pending = new Map<number, Attempt>();
  readonly #clients: number;
  readonly #nodes: number;
  readonly #names: readonly string[];
  /** By the pair of machines. */
  readonly #open = new Map<number, Silence>();
  /** The silences that have ended, and were long enough for a timeout. */
  readonly #long: Silence[] = [];

  /** `names` are those of the `nodes` instances, followed by the test's machines. */
  constructor(names: readonly string[], nodes: number, clients = 0, ignoresReads = false) {
    this.ignoresReads = ignoresReads;
    this.#clients = clients;
    this.#names = names;
    this.#nodes = nodes;
  }

  onCall({ kind, name, node, operation, time, id, reason }: TraceEvent): void {
    if (kind === "invoke" && !(this.ignoresReads && name === "read") && node < this.#nodes + this.#clients) {
      this.attempts.push({ fromNs: time, event: id });
      this.#pending.set(operation, this.attempts.at(-1) as Attempt);
    }

    const attempt = kind === "ok" || kind === "fail" || kind === "info" ? this.#pending.get(operation) : undefined;
    if (attempt === undefined || reason === "end of run") return;
    this.#pending.delete(operation);
    // A compare-and-set that finds another value has been served.
    Object.assign(attempt, { untilNs: time, isOk: kind === "ok" || reason === "mismatch" });
    if (attempt.isOk) this.hangNs = Math.max(this.hangNs, hangsAfterNs(time - attempt.fromNs));
  }

  /** The calls since the last one that succeeded. */
  get stalled(): readonly Attempt[] {
    return this.attempts.slice(this.attempts.findLastIndex(({ isOk }) => isOk) + 1);
  }

  onSend({ name, node, peer, time }: TraceEvent): void {
    const isFromTest = node >= this.#nodes;
    // Only segments between the test and an instance count.
    if (HANDSHAKE.has(name) || isFromTest === peer >= this.#nodes) return;

    const key = Math.max(node, peer) * this.#nodes + Math.min(node, peer);
    const open = this.#open.get(key);
    if (isFromTest && open === undefined && !CLOSING.has(name)) {
      this.#open.set(key, { machine: this.#names[node] as string, fromNs: time, untilNs: Infinity });
    }
    if (isFromTest || open === undefined) return;
    this.#open.delete(key);
    if (isTimeout(open.fromNs, time)) this.#long.push({ ...open, untilNs: time });
  }

  /** Whether that machine had been waiting for long at that time. */
  isWaiting(machine: string, atNs: number): boolean {
    return [...this.#long, ...this.#open.values()].some(
      (silence) => silence.machine === machine && isTimeout(silence.fromNs, atNs) && atNs < silence.untilNs,
    );
  }
}
