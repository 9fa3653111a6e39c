/** Which request each thread of a real program serves, in programs where a thread serves one at a time. */
import type { Work } from "./exchange.ts";

export class Threads {
  /** By node and thread: the request that it read last. */
  readonly #requests = new Map<number, Map<string, Work>>();
  /** The nodes with an event loop or goroutines, where a thread says nothing about the request. */
  readonly #multiplexed = new Set<number>();

  /** The thread reads a request. */
  onRequest(thread: string, work: Work): void {
    const requests = this.#requests.get(work.node) ?? new Map<string, Work>();
    const previous = requests.get(thread);
    const isAbandoned = previous?.request?.connection === work.request?.connection;
    if (previous !== undefined && previous.end === undefined && !isAbandoned) this.#multiplexed.add(work.node);
    this.#requests.set(work.node, requests.set(thread, work));
  }

  /** The thread sends the response, or reads the reply to one of the work's steps. */
  onContinue(thread: string, work: Work): void {
    if (work.kind === "request" && this.#requests.get(work.node)?.get(thread) !== work)
      this.#multiplexed.add(work.node);
  }

  onCrash(node: number): void {
    this.#requests.delete(node);
  }

  /** A thread may go on after its response. */
  workOf(node: number, thread: string | undefined): Work | undefined {
    return thread === undefined || this.#multiplexed.has(node) ? undefined : this.#requests.get(node)?.get(thread);
  }

  /** Whether other threads serve the node's requests, and this one serves none. */
  isBackground(node: number, thread: string | undefined): boolean {
    return thread !== undefined && !this.#multiplexed.has(node) && this.#requests.get(node)?.has(thread) === false;
  }
}
