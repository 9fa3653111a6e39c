/** The messages that a broker has delivered to one process. Each starts a job, and most consumers do one at a time. */
import type { Operation, Work } from "../../../explain/data/exchange.ts";

const MAX_RECENT = 20;

export class Deliveries {
  /** In the order of their delivery. A consumer that prefetches has several. */
  readonly #waiting: Work[] = [];
  #current: Work | undefined;
  readonly #unacknowledged = new Map<string, Work>();

  add(work: Work): void {
    this.#waiting.push(work);
    // A subscriber may take no step at all for a message.
    if (this.#waiting.length > MAX_RECENT && this.#waiting[0]?.delivery?.receipt === undefined) this.#waiting.shift();
    const receipt = work.delivery?.receipt;
    if (receipt !== undefined) this.#unacknowledged.set(receipt, work);
  }

  /** The jobs that may take the next step. A consumer may acknowledge a message before it handles it. */
  get recent(): Work[] {
    return [
      ...new Set([...(this.#current ? [this.#current] : []), ...this.#waiting, ...this.#unacknowledged.values()]),
    ];
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Whether the job is acknowledged and has taken such a step, which is then the next message's. */
  isPast(work: Work, { shape }: Operation): boolean {
    const receipt = work.delivery?.receipt;
    const isAcknowledged = receipt !== undefined && this.#unacknowledged.get(receipt) !== work;
    return isAcknowledged && this.hasWaiting && work.exchanges.some((one) => one.shape === shape);
  }

  acknowledgedBy({ receipt }: Operation): Work | undefined {
    return receipt === undefined ? undefined : this.#unacknowledged.get(receipt);
  }

  onStep(work: Work, { receipt, acks = [] }: Operation): void {
    for (const one of acks) this.#unacknowledged.delete(one.receipt);
    if (receipt !== undefined) this.#unacknowledged.delete(receipt);
    if (this.#waiting.includes(work)) this.#waiting.splice(this.#waiting.indexOf(work), 1);
    this.#current = work;
  }

  /** `guess` is the job that the step's cause suggests. Undefined if it belongs to no message. */
  ownerOf(operation: Operation, guess: Work | undefined): Work | undefined {
    if (guess !== undefined && guess.delivery === undefined) return guess;
    const [work, next] = [guess ?? this.#current, this.#waiting[0]];
    const isOpen = work !== undefined && this.#unacknowledged.get(work.delivery?.receipt ?? "") === work;
    if (isOpen) return work;
    // A step that recurs is that of the next message.
    const isDone = work?.exchanges.some(({ shape }) => shape === operation.shape) !== false;
    const wasLast = work?.exchanges.at(-1)?.receipt !== undefined && work.exchanges.length > 2;
    if (next !== undefined && (isDone || wasLast)) return next;
    return guess ?? (isDone || wasLast ? undefined : work);
  }
}
