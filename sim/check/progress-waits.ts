/**
 * Finds in a history what went without a response. A *wait* belongs to one subject, such as a client or a key. It lasts
 * from an operation of that subject until the next response to any of them:
 *
 *     c1:  write ✓   write ✗   read ✗        read ✓
 *                    └───────── a wait ──────────┘
 *
 * A long wait is only a suspect, because its client may have been idle. A copy of the run decides it (insisting.ts).
 */
import type { TraceEvent } from "../trace/event.ts";

/** The widest first. A "key" is one kind of operation on one key, and a "copy" is that at one node. */
export const WAIT_SUBJECTS = ["client", "kind", "key", "node", "copy"] as const;
export type WaitSubject = (typeof WAIT_SUBJECTS)[number];

/** One operation. */
export interface Attempt {
  readonly client: number;
  readonly f: string;
  readonly key: string;
  readonly value: unknown;
  /** Its invocation. */
  readonly event: number;
  readonly startNs: number;
  /** Infinity while it is pending. */
  endNs: number;
  /** The first sound node that it was sent to. */
  node?: number;
  /** It was refused because the system cannot serve it, and not because the system declines it. */
  metOutage?: boolean;
}

export interface Wait {
  readonly subject: WaitSubject;
  /** In the order of their start. */
  readonly attempts: Attempt[];
  /** When the response came. Infinity if none has. */
  untilNs: number;
}

type WaitsByName = Map<string | number, Wait>;

/** A client that was idle for a larger share of the deadline did not try throughout. */
const MAX_IDLE_SHARE = 1 / 3;

/** Reads of a key must not hide that its writes hang. */
const targetOf = ({ f, key }: Attempt): string => `${f} ${key}`;

export class Waits {
  readonly #withinNs: number;
  readonly #pending = new Map<number, Attempt>();
  readonly #open: Record<WaitSubject, WaitsByName> = {
    client: new Map(),
    kind: new Map(),
    key: new Map(),
    node: new Map(),
    copy: new Map(),
  };
  /** The waits that have ended, and were longer than the deadline. */
  #long: Wait[] = [];
  /** The operations that were pending at the last `restart`. */
  #earlier = new Set<Attempt>();

  constructor(withinNs: number) {
    this.#withinNs = withinNs;
  }

  /** The long waits, and those that have not ended. */
  get found(): Wait[] {
    return [...this.#long, ...WAIT_SUBJECTS.flatMap((subject) => [...this.#open[subject].values()])];
  }

  /** Forgets the waits so far. A client with a pending operation waits from now on, for as long as that is pending. */
  restart(nowNs: number): void {
    this.#long = [];
    this.#earlier = new Set();
    for (const subject of WAIT_SUBJECTS) this.#open[subject].clear();

    for (const [operation, { client, f, key, value, event }] of this.#pending) {
      const attempt = { client, f, key, value, event, startNs: nowNs, endNs: Infinity };
      this.#pending.set(operation, attempt);
      this.#earlier.add(attempt);
      this.#join("client", client, attempt);
    }
  }

  invoke({ node: client, name: f, key, data, id, time, operation }: TraceEvent): void {
    const attempt = { client, f, key, value: data, event: id, startNs: time, endNs: Infinity };
    this.#pending.set(operation, attempt);
    this.#join("client", client, attempt);
    this.#join("kind", f, attempt);
    if (key !== "") this.#join("key", targetOf(attempt), attempt);
  }

  /** An operation is sent to a sound node. */
  route(operation: number, node: number): void {
    const attempt = this.#pending.get(operation);
    if (attempt === undefined || attempt.node !== undefined || this.#earlier.has(attempt)) return;
    attempt.node = node;
    this.#join("node", node, attempt);
    if (attempt.key !== "") this.#join("copy", `${node} ${targetOf(attempt)}`, attempt);
  }

  /** Any reply shows that its node and its key are not stuck, but only `isResponse` serves the client. */
  end({ operation, time, kind }: TraceEvent, isResponse: boolean, metOutage: boolean): void {
    const attempt = this.#pending.get(operation);
    if (attempt === undefined) return;
    this.#pending.delete(operation);
    attempt.endNs = time;
    attempt.metOutage = metOutage;

    const { client, f, node } = attempt;
    if (this.#earlier.delete(attempt)) return this.#withdraw(attempt);
    if (isResponse) {
      this.#close("client", client, time);
      this.#close("kind", f, time);
    }
    if (kind === "info") return;

    const target = targetOf(attempt);
    this.#close("key", target, time);
    if (node === undefined) return;
    this.#close("node", node, time);
    this.#close("copy", `${node} ${target}`, time);
  }

  #join(subject: WaitSubject, name: string | number, attempt: Attempt): void {
    const wait = this.#open[subject].get(name);
    if (wait === undefined) this.#open[subject].set(name, { subject, attempts: [attempt], untilNs: Infinity });
    else wait.attempts.push(attempt);
  }

  #close(subject: WaitSubject, name: string | number, nowNs: number): void {
    const wait = this.#open[subject].get(name);
    if (wait === undefined) return;
    this.#open[subject].delete(name);
    wait.untilNs = nowNs;
    if (nowNs - wait.attempts[0]!.startNs > this.#withinNs) this.#long.push(wait);
  }

  /** However an operation from before the last fault ends, that says nothing about the time after it. */
  #withdraw(attempt: Attempt): void {
    const wait = this.#open.client.get(attempt.client);
    if (wait === undefined || !wait.attempts.includes(attempt)) return;
    if (attempt.endNs - attempt.startNs <= this.#withinNs) wait.attempts.splice(wait.attempts.indexOf(attempt), 1);
    if (wait.attempts.length === 0) this.#open.client.delete(attempt.client);
  }
}

/** Whether some whole deadline between `fromNs` and `untilNs` was filled with these attempts, apart from short pauses. */
export function wasTriedThroughout(
  attempts: readonly Attempt[],
  { fromNs, untilNs }: { readonly fromNs: number; readonly untilNs: number },
  withinNs: number,
): boolean {
  let tryingFromNs = 0;
  let tryingUntilNs = -Infinity;
  for (const { startNs, endNs } of attempts) {
    if (startNs - tryingUntilNs > MAX_IDLE_SHARE * withinNs) tryingFromNs = Math.max(startNs, fromNs);
    tryingUntilNs = Math.max(tryingUntilNs, Math.min(endNs, untilNs));
    if (tryingUntilNs - tryingFromNs > withinNs) return true;
  }
  return false;
}
