/**
 * Tracks which request each thread of a real program serves. That works only if a thread reads a request, responds, and
 * then reads the next. Once a node does otherwise, it counts as multiplexed, and its threads are no longer used as
 * evidence. A mark is the record of a system call, with its process and thread.
 */
import type { MarkId, Work } from "../../../explain/data/exchange.ts";

export const threadOf = ({ process, thread }: MarkId): string => `${process}/${thread}`;

/** An event loop usually runs on the main thread, and takes turns between requests and background work. */
export const isMainThread = ({ process, thread }: MarkId): boolean => process === thread;

export class Threads {
  /** By node and thread: the request that it read last. */
  readonly #requests = new Map<number, Map<string, Work>>();
  /** The nodes with an event loop, goroutines or threads for I/O, where a thread says nothing about the request. */
  readonly #multiplexed = new Set<number>();

  /** The thread reads a request. */
  onRequest(mark: MarkId, work: Work): void {
    const requests = this.#requests.get(work.node) ?? new Map<string, Work>();
    const previous = requests.get(threadOf(mark));
    // A handler that threw has ended without a response, and its thread takes the next request.
    const isPreviousOpen = previous !== undefined && previous.end === undefined && previous.abandoned === undefined;
    if (isPreviousOpen) this.#multiplexed.add(work.node);
    this.#requests.set(work.node, requests.set(threadOf(mark), work));
  }

  onResponse(mark: MarkId, work: Work): void {
    if (this.#requests.get(work.node)?.get(threadOf(mark)) !== work) this.#multiplexed.add(work.node);
  }

  /** `receiver` reads the reply to what `sender` sent. */
  onReply(node: number, sender: MarkId, receiver: MarkId): void {
    if (threadOf(sender) !== threadOf(receiver)) this.#multiplexed.add(node);
  }

  /** Gives each thread's id to the last request that it read. */
  assign(): void {
    for (const [node, requests] of this.#requests) {
      for (const [key, work] of this.#multiplexed.has(node) ? [] : requests) work.thread = Number(key.split("/")[1]);
    }
  }

  onCrash(node: number): void {
    this.#requests.delete(node);
  }

  /** The request that the thread read last. It may have responded since. */
  workOf(node: number, mark: MarkId | undefined): Work | undefined {
    return mark === undefined || this.#multiplexed.has(node)
      ? undefined
      : this.#requests.get(node)?.get(threadOf(mark));
  }

  /** Whether the thread serves no request, and does one thing at a time. */
  isBackground(node: number, mark: MarkId | undefined): mark is MarkId {
    if (mark === undefined || this.#multiplexed.has(node) || isMainThread(mark)) return false;
    return this.workOf(node, mark) === undefined;
  }
}
