/** When each node belonged to the cluster: from the start or its `join`, until its `leave`. A crashed node still does. */
import { LEAVES, type TraceEvent } from "../trace/event.ts";

export class Presence {
  readonly #names: readonly string[];
  #joinedNs: number[];
  #leftNs: number[];
  /** How many nodes are present now. */
  count: number;

  /** The first `founders` nodes are present from the start. */
  constructor(names: readonly string[], founders = names.length) {
    this.#names = names;
    this.#joinedNs = names.map((_, node) => (node < founders ? 0 : Infinity));
    this.#leftNs = names.map(() => Infinity);
    this.count = founders;
  }

  follow({ kind, name, node, time, reason, data }: TraceEvent): void {
    if (kind === "boot" && this.#joinedNs[node] === Infinity) {
      this.#joinedNs[node] = time;
      this.count += 1;
    }
    if (kind === "crash" && reason === LEAVES) this.#leave(node, time);
    if (kind !== "fault" || name !== "leave") return;
    // A node that is down leaves without a crash.
    for (const leaver of (data as { readonly nodes?: readonly string[] } | null)?.nodes ?? []) {
      this.#leave(this.#names.indexOf(leaver), time);
    }
  }

  #leave(node: number, timeNs: number): void {
    if (this.#leftNs[node] !== Infinity || this.#joinedNs[node] === Infinity) return;
    this.#leftNs[node] = timeNs;
    this.count -= 1;
  }

  /** The time that nodes were present within a window, summed over the nodes. */
  nodeNs(fromNs: number, untilNs: number): number {
    return this.#joinedNs.reduce(
      (sum, joinedNs, node) => sum + Math.max(0, Math.min(untilNs, this.#leftNs[node]!) - Math.max(fromNs, joinedNs)),
      0,
    );
  }

  /** The nodes that have been present ever since that time. */
  since(timeNs: number): number[] {
    return [...this.#names.keys()].filter((node) => this.#joinedNs[node]! <= timeNs && this.#leftNs[node] === Infinity);
  }
}
