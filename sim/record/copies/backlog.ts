/**
 * Folds the periods in which a node lacked an acknowledged write into its lag and its catch-up times. A period is added
 * when it ends, so a write that turns out to be lost never counts for the nodes that did not get it.
 *
 * This is the definition of a catch-up: a node has caught up when it holds every write that was acknowledged by the
 * fault's end, or one that beats it. The periods come from the record's stores, or from a rerun's history.
 */
import type { CopyChange, Version, Write } from "./writes.ts";

export type Holds = (version: Version) => boolean;

/** The later of `sinceNs` and the time from which the node was a replica of the key. */
export type ReplicaSince = (node: number, key: string, sinceNs: number) => number;

interface FaultEnd {
  readonly atNs: number;
  /** By node. */
  readonly behind: Uint32Array;
  readonly caughtUpNs: Float64Array;
}

export interface Sampling {
  readonly stepNs: number;
  readonly nodes: number;
  readonly replicaSince: ReplicaSince;
}

export class Backlog {
  readonly #sampling: Sampling;
  /** By node and sample: the change of its lag since the previous sample. */
  readonly #steps: number[][];
  /** By node and a write's position: when the node last lost that write, or 0. Most nodes lose none. */
  readonly #dropped: (number[] | undefined)[] = [];
  readonly #ends: FaultEnd[] = [];
  readonly #deferred: (readonly [node: number, write: Write, fromNs: number, untilNs: number])[] = [];

  constructor(sampling: Sampling) {
    this.#sampling = sampling;
    this.#steps = Array.from({ length: sampling.nodes }, () => []);
  }

  endFault(atNs: number): void {
    const { nodes } = this.#sampling;
    if (this.#ends.at(-1)?.atNs === atNs) return;
    this.#ends.push({ atNs, behind: new Uint32Array(nodes), caughtUpNs: new Float64Array(nodes).fill(atNs) });
  }

  drop({ position }: Write, { node, timeNs }: Pick<CopyChange, "node" | "timeNs">): void {
    const times = (this.#dropped[node] ??= []);
    while (times.length <= position) times.push(0);
    times[position] = timeNs;
  }

  /** `untilNs` is Infinity if the node lacks it at the end. `mayBeLost` leaves the decision to `settle`. */
  gain(write: Write, node: number, untilNs: number, mayBeLost = false): void {
    if (write.ackNs > untilNs) return;
    const droppedNs = this.#dropped[node]?.[write.position] ?? 0;
    const fromNs = this.#sampling.replicaSince(node, write.key, Math.max(droppedNs, write.ackNs));
    if (mayBeLost) this.#deferred.push([node, write, fromNs, untilNs]);
    else this.#add(node, write, fromNs, untilNs);
  }

  /** A node has gained or lost a version. It covers a write as long as it holds any of that write's versions. */
  change(version: Version, before: Holds, after: Holds, at: CopyChange): void {
    for (const write of version.writes) {
      if (write.ack === Infinity) continue;
      const held = write.versions.find(after);
      if (held === undefined) this.drop(write, at);
      else if (held === version && !write.versions.some(before)) this.gain(write, at.node, at.timeNs);
    }
  }

  /** A node that is down has not caught up, even if its disk has every write. */
  addDowntime(node: number, fromNs: number, untilNs: number): void {
    for (const { caughtUpNs } of this.#ends)
      if (fromNs <= caughtUpNs[node]!) caughtUpNs[node] = Math.max(caughtUpNs[node]!, untilNs);
  }

  settle(isKept: (write: Write) => boolean): void {
    for (const period of this.#deferred.splice(0)) if (isKept(period[1])) this.#add(...period);
  }

  #add(node: number, { ackNs }: Write, fromNs: number, untilNs: number): void {
    if (fromNs > untilNs) return;
    this.#step(node, fromNs, 1);
    if (untilNs < Infinity) this.#step(node, untilNs, -1);
    for (let at = this.#ends.length - 1; at >= 0 && this.#ends[at]!.atNs >= ackNs; at -= 1) {
      const { atNs, behind, caughtUpNs } = this.#ends[at]!;
      if (fromNs <= atNs && atNs <= untilNs) behind[node]! += 1;
      if (fromNs <= caughtUpNs[node]!) caughtUpNs[node] = Math.max(caughtUpNs[node]!, untilNs);
    }
  }

  #step(node: number, timeNs: number, by: number): void {
    const steps = this.#steps[node]!;
    const sample = Math.ceil(timeNs / this.#sampling.stepNs);
    while (steps.length <= sample) steps.push(0);
    steps[sample]! += by;
  }

  /** How many writes the node lacked at each sample. */
  series(node: number, samples: number): number[] {
    let behind = 0;
    return Array.from({ length: samples }, (_, sample) => (behind += this.#steps[node]![sample] ?? 0));
  }

  /** `afterNs` is Infinity if the node did not catch up. */
  after(endNs: number, node: number): { readonly behind: number; readonly afterNs: number } {
    const { behind, caughtUpNs } = this.#ends.find(({ atNs }) => atNs === endNs)!;
    return { behind: behind[node]!, afterNs: caughtUpNs[node]! - endNs };
  }
}
