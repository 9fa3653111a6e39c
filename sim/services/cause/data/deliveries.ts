/**
 * The messages that a broker has delivered to one process. Each starts a job, and most consumers do one at a time.
 * A job is waiting until its first step, and current while it is the last that took one. Its receipt ties an
 * acknowledgement to it. From these, `ownerOf` guesses which job a step belongs to.
 *
 * A step is a request that the process sends, and its `shape` is its text without the values. For example, two
 * messages without receipts arrive, and the process sends SELECT, UPDATE, SELECT. The first two steps go to the first
 * job. The third repeats a shape that this job has already sent, so it goes to the second.
 */
import type { Operation, Work } from "../../../explain/data/exchange.ts";

const MAX_RECENT = 20;

export class Deliveries {
  /** In the order of their delivery. A consumer that prefetches has several. */
  readonly #waiting: Work[] = [];
  #current: Work | undefined;
  /** By receipt. */
  readonly #unacknowledged = new Map<string, Work>();

  add(work: Work): void {
    this.#waiting.push(work);
    // A subscriber may take no step at all for a message, so old ones that need no acknowledgement are dropped.
    const isFull = this.#waiting.length > MAX_RECENT;
    if (isFull && this.#waiting[0]?.delivery?.receipt === undefined) this.#waiting.shift();

    const receipt = work.delivery?.receipt;
    if (receipt !== undefined) this.#unacknowledged.set(receipt, work);
  }

  /** The jobs that may take the next step. A consumer may acknowledge a message before it handles it. */
  get recent(): Work[] {
    const current = this.#current ? [this.#current] : [];
    return [...new Set([...current, ...this.#waiting, ...this.#unacknowledged.values()])];
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Whether the step is the next message's: `work` is acknowledged and has taken such a step, and another waits. */
  isPast(work: Work, { shape }: Operation): boolean {
    const receipt = work.delivery?.receipt;
    const isAcknowledged = receipt !== undefined && this.#unacknowledged.get(receipt) !== work;
    return isAcknowledged && this.hasWaiting && work.exchanges.some((step) => step.shape === shape);
  }

  acknowledgedBy({ receipt }: Operation): Work | undefined {
    return receipt === undefined ? undefined : this.#unacknowledged.get(receipt);
  }

  /** Records that `work` took a step, which makes it the current job. */
  onStep(work: Work, { receipt, acks = [] }: Operation): void {
    for (const ack of acks) this.#unacknowledged.delete(ack.receipt);
    if (receipt !== undefined) this.#unacknowledged.delete(receipt);

    if (this.#waiting.includes(work)) this.#waiting.splice(this.#waiting.indexOf(work), 1);
    this.#current = work;
  }

  /** The job that takes this step, or undefined if no message's does. `guess` is the work that its cause suggests. */
  ownerOf(operation: Operation, guess: Work | undefined): Work | undefined {
    // The guess is a request or a loop, and not a message's job.
    if (guess !== undefined && guess.delivery === undefined) return guess;

    const work = guess ?? this.#current;
    const next = this.#waiting[0];
    if (work === undefined) return next;
    const isUnacknowledged = this.#unacknowledged.get(work.delivery?.receipt ?? "") === work;
    if (isUnacknowledged) return work;

    // A step that recurs is that of the next message.
    const { exchanges } = work;
    const isRepeatedStep = exchanges.some(({ shape }) => shape === operation.shape);
    const endedWithAck = exchanges.at(-1)?.receipt !== undefined && exchanges.length > 2;
    return isRepeatedStep || endedWithAck ? (next ?? guess) : work;
  }
}
