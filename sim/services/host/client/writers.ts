/**
 * Infers the leader from one kind of request: a write, or the `leader` request with which an instance says that it
 * leads. The leader is the instance that most recently began to accept it.
 */
import type { NodeOutcome } from "./sender.ts";
import { isRefused } from "./attempts.ts";

export const isAccepted = ({ error, refusal }: NodeOutcome): boolean => error === undefined && refusal === undefined;

export class Writers {
  /**
   * Those whose last request was accepted, in the order in which they began to accept. A deposed leader may go on
   * accepting while it is partitioned, so the last of them leads.
   */
  #accepting: string[] = [];
  /** By instance: the start of the boot in which it began to accept. */
  readonly #acceptingBootNs = new Map<string, number | undefined>();
  readonly #bootedNsOf: (node: string) => number | undefined;

  constructor(bootedNsOf: (node: string) => number | undefined) {
    this.#bootedNsOf = bootedNsOf;
  }

  get leader(): string | undefined {
    return this.#accepting.at(-1);
  }

  has(node: string): boolean {
    return this.#accepting.includes(node);
  }

  onOutcome(node: string, outcome: NodeOutcome): void {
    if (isAccepted(outcome) && !this.has(node)) this.#add(node);
    // A leader without a quorum times out, and is still the leader until another is known.
    else if (isRefused(outcome) || (outcome.error !== undefined && node !== this.leader)) this.forget(node);
  }

  #add(node: string): void {
    this.#accepting.push(node);
    this.#acceptingBootNs.set(node, this.#bootedNsOf(node));
  }

  /** A restarted instance does not lead until it accepts a request again, however short its downtime was. */
  forgetRestarted(): void {
    const restarted = this.#accepting.filter((node) => this.#acceptingBootNs.get(node) !== this.#bootedNsOf(node));
    for (const node of restarted) this.forget(node);
  }

  /** Forgetting the leader forgets all instances, because what is known of earlier leaders is out of date. */
  forget(node: string): void {
    this.#accepting = node === this.leader ? [] : this.#accepting.filter((other) => other !== node);
  }
}
