/**
 * Finds in a history what went without a response. A *wait* belongs to one subject, such as a client or a key. It lasts
 * from an operation of that subject until the next response to any of them:
 *
 *     c1:  write ✓   write ✗   read ✗        read ✓
 *                    └───────── a wait ──────────┘
 *
 * A long wait is only a suspect, because its client may have been idle. A copy of the run decides it (insisting.ts).
 */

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
  node?: number | undefined;
  /** It was pending at the last fault, which is now its start. */
  readonly isEarlier?: true;
  /** When it started, some operation since the last fault had completed. */
  readonly isAfterRecovery: boolean;
  /** It was refused because the system cannot serve it, and not because the system declines it. */
  metOutage?: boolean;
}

export interface Wait {
  readonly subject: WaitSubject;
  /** In the order of their start. */
  attempts: Attempt[];
  /** When the response came. Infinity if none has. */
  untilNs: number;
}

/** Reads of a key must not hide that its writes hang. */
const targetOf = ({ f, key }: Attempt): string => `${f} ${key}`;

export class Waits {
  readonly #withinNs: number;
  /** By subject, and then by the name of a client, a key and so on. */
  readonly #open = new Map(WAIT_SUBJECTS.map((subject) => [subject, new Map<string | number, Wait>()]));
  /** The waits that have ended, and were longer than the deadline. */
  #long: Wait[] = [];

  constructor(withinNs: number) {
    this.#withinNs = withinNs;
  }

  /** The long waits, and those that have not ended. */
  get found(): Wait[] {
    return [...this.#long, ...[...this.#open.values()].flatMap((waits) => [...waits.values()])];
  }

  /** Forgets the waits so far. A client with a pending operation waits from now on, for as long as that is pending. */
  restart(pending: Iterable<Attempt>): void {
    this.#long = [];
    for (const waits of this.#open.values()) waits.clear();
    for (const attempt of pending) this.#join("client", attempt.client, attempt);
  }

  invoke(attempt: Attempt): void {
    this.#join("client", attempt.client, attempt);
    this.#join("kind", attempt.f, attempt);
    if (attempt.key !== "") this.#join("key", targetOf(attempt), attempt);
  }

  /** An operation is sent to a sound node. */
  route(attempt: Attempt, node: number): void {
    if (attempt.node !== undefined || attempt.isEarlier) return;
    attempt.node = node;
    this.#join("node", node, attempt);
    if (attempt.key !== "") this.#join("copy", `${node} ${targetOf(attempt)}`, attempt);
  }

  /** Any reply shows that its node and its key are not stuck, but only `isResponse` serves the client. */
  end(attempt: Attempt, isResponse: boolean, hasReply: boolean): void {
    const { client, f, node, endNs } = attempt;
    if (attempt.isEarlier) return this.#withdraw(attempt);
    if (isResponse) {
      this.#close("client", client, endNs);
      this.#close("kind", f, endNs);
    }
    if (!hasReply) return;

    const target = targetOf(attempt);
    this.#close("key", target, endNs);
    if (node === undefined) return;
    this.#close("node", node, endNs);
    this.#close("copy", `${node} ${target}`, endNs);
  }

  #join(subject: WaitSubject, name: string | number, attempt: Attempt): void {
    const waits = this.#open.get(subject)!;
    const wait = waits.get(name);
    if (wait === undefined) waits.set(name, { subject, attempts: [attempt], untilNs: Infinity });
    else wait.attempts.push(attempt);
  }

  #close(subject: WaitSubject, name: string | number, nowNs: number): void {
    const waits = this.#open.get(subject)!;
    const wait = waits.get(name);
    if (wait === undefined) return;
    waits.delete(name);
    wait.untilNs = nowNs;
    if (nowNs - wait.attempts[0]!.startNs > this.#withinNs) this.#long.push(wait);
  }

  /** However an operation from before the last fault ends, that says nothing about the time after it. */
  #withdraw(attempt: Attempt): void {
    const waits = this.#open.get("client")!;
    const wait = waits.get(attempt.client);
    if (wait === undefined || attempt.endNs - attempt.startNs > this.#withinNs) return;
    wait.attempts = wait.attempts.filter((other) => other !== attempt);
    if (wait.attempts.length === 0) waits.delete(attempt.client);
  }
}
