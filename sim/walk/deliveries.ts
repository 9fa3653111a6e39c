/**
 * Two orders in which a round of a walk delivers its messages. A round is one trigger, such as a timer, and the
 * deliveries that it causes. `Rounds` passes each step's messages to `add`, except those that its policy holds
 * back, and delivers whatever `next` returns. A message that `next` never returns simply stays in flight.
 */
import type { Dice } from "../scenario/random/dice.ts";
import type { Pending } from "./agenda.ts";
import type { Walk } from "./walk.ts";

/** `depth` counts the deliveries that led from the trigger to this message. */
export interface Delivery {
  readonly message: Pending;
  readonly depth: number;
}

export interface Deliveries {
  /** Takes the messages of one step. */
  add(messages: readonly Pending[], depth: number): void;
  /** Undefined ends the round. */
  next(): Delivery | undefined;
  clear(): void;
}

/** In random order, or oldest first. `overlap` is the probability that the next trigger comes before a delivery. */
export class Interleaved implements Deliveries {
  readonly #dice: Dice;
  readonly #overlap: number;
  readonly #keepsOrder: boolean;
  readonly #waiting: Delivery[] = [];

  constructor(dice: Dice, overlap: number) {
    this.#dice = dice;
    this.#overlap = overlap;
    this.#keepsOrder = dice.chance(0.3);
  }

  add(messages: readonly Pending[], depth: number): void {
    for (const message of messages) this.#waiting.push({ message, depth });
  }

  next(): Delivery | undefined {
    const waiting = this.#waiting;
    if (waiting.length === 0 || (this.#overlap > 0 && this.#dice.chance(this.#overlap))) return undefined;
    return waiting.splice(this.#keepsOrder ? 0 : this.#dice.whole(0, waiting.length - 1), 1)[0];
  }

  clear(): void {
    this.#waiting.length = 0;
  }
}

/** How many preempted rounds can be resumed. An older one is forgotten. */
const MAX_SUSPENDED = 2;
/** How often the rest of a broadcast stays in flight once its sender has moved on. */
const ABANDON_SHARE = 0.9;
/** How often a broadcast first reaches the nodes that have gone longest without a message. */
const LEAST_INFORMED_SHARE = 0.4;

/**
 * Each round runs depth first, like a thread that may be preempted. Once a sender has moved on, the rest of its
 * broadcast stays in flight. A broadcast therefore reaches a bare quorum, whatever size the protocol requires.
 */
export class Threads implements Deliveries {
  /** Whether the last round ended before its messages did. */
  isPreempted = false;
  readonly #walk: Walk;
  readonly #dice: Dice;
  readonly #preemptionShare: number;
  readonly #suspended: Delivery[][] = [];
  #stack: Delivery[] = [];

  constructor(walk: Walk, dice: Dice) {
    this.#walk = walk;
    this.#dice = dice;
    this.#preemptionShare = dice.pick([0.08, 0.15, 0.3]);
  }

  add(messages: readonly Pending[], depth: number): void {
    const dice = this.#dice;
    const { hosts } = this.#walk;
    const from = messages[0]?.from;
    const isFromSameSender = ({ message }: Delivery): boolean => message.from === from;
    if (this.#stack.some(isFromSameSender) && dice.chance(ABANDON_SHARE)) {
      this.#stack = this.#stack.filter((delivery) => !isFromSameSender(delivery));
    }
    const order = dice.shuffle(messages);
    // The step in which the receiver last got a message. The stack delivers its last item first.
    const heardAt = ({ to }: Pending): number => hosts[to]?.heardAt ?? 0;
    if (order.length > 1 && dice.chance(LEAST_INFORMED_SHARE)) order.sort((a, b) => heardAt(b) - heardAt(a));
    for (const message of order) this.#stack.push({ message, depth });
  }

  next(): Delivery | undefined {
    const next = this.#stack.at(-1)?.message;
    const { hosts } = this.#walk;
    // Endpoints after the hosts are clients without a program, whose messages are never preempted.
    const mayPreempt = next !== undefined && next.from < hosts.length && next.to < hosts.length;
    // Most bugs need one preempted round, and others that finish.
    this.isPreempted = mayPreempt && this.#dice.chance(this.#preemptionShare / (1 + 2 * this.#suspended.length));
    if (!this.isPreempted) return this.#stack.pop();

    this.#suspended.push(this.#stack.splice(0));
    if (this.#suspended.length > MAX_SUSPENDED) this.#suspended.shift();
    return undefined;
  }

  /** Continues a preempted round other than the one just preempted, and returns its next message. */
  resume(): Pending | undefined {
    const count = this.#suspended.length - Number(this.isPreempted);
    if (count <= 0) return undefined;
    this.#stack = this.#suspended.splice(this.#dice.whole(0, count - 1), 1)[0]!;
    return this.#stack.pop()!.message;
  }

  clear(): void {
    this.#stack = [];
  }
}
