/**
 * Folds the periods in which a node lacked an acknowledged write into its lag and its catch-up times. A period is added
 * when it ends, so a write that turns out to be lost never counts for the nodes that did not get it.
 * A node has a write if it holds that write, or one that beats it. catch-up.ts has the rule that times a catch-up.
 *
 * A node's *lag* is the number of acknowledged writes that it lacks, sampled every `stepNs`. A write's `versions` are
 * the stored versions that count as having it. During the run the caller reports `gain`, `drop` and `endFault`.
 * Afterwards it calls `settle`, and reads `series` and `catchUp`.
 */
import { CatchUpTimer, type CatchUp } from "./catch-up.ts";
import type { CopyChange, Version, Write } from "./writes.ts";

export type Holds = (version: Version) => boolean;

/** The later of `sinceNs` and the time from which the node was a replica of the key. */
export type ReplicaSince = (node: number, key: string, sinceNs: number) => number;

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
  /** One for each end of a fault, in order. */
  readonly #timers: CatchUpTimer[] = [];
  readonly #deferred: (readonly [node: number, write: Write, fromNs: number, untilNs: number])[] = [];

  constructor(sampling: Sampling) {
    this.#sampling = sampling;
    this.#steps = Array.from({ length: sampling.nodes }, () => []);
  }

  endFault(atNs: number): void {
    if (this.#timers.at(-1)?.sinceNs !== atNs) this.#timers.push(new CatchUpTimer(atNs));
  }

  /** The node no longer has the write, so a new period of lacking it starts. */
  drop({ position }: Write, { node, timeNs }: Pick<CopyChange, "node" | "timeNs">): void {
    const times = (this.#dropped[node] ??= []);
    while (times.length <= position) times.push(0);
    times[position] = timeNs;
  }

  /**
   * The node got the write at `untilNs`, which ends a period of lacking it. That is Infinity if it still lacks it at
   * the end. `mayBeLost` leaves the decision whether the period counts to `settle`.
   */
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
      // The write has not been acknowledged.
      if (write.ack === Infinity) continue;
      const held = write.versions.find(after);
      if (held === undefined) this.drop(write, at);
      else if (held === version && !write.versions.some(before)) this.gain(write, at.node, at.timeNs);
    }
  }

  /** A node that is down has not caught up, even if its disk has every write. */
  addDowntime(node: number, fromNs: number, untilNs: number): void {
    for (const timer of this.#timers) timer.add(node, { fromNs, untilNs, writes: 0 });
  }

  /** Adds the deferred periods of the writes that were not lost after all. */
  settle(isKept: (write: Write) => boolean): void {
    for (const period of this.#deferred.splice(0)) if (isKept(period[1])) this.#add(...period);
  }

  #add(node: number, { ackNs }: Write, fromNs: number, untilNs: number): void {
    if (fromNs > untilNs) return;
    this.#step(node, fromNs, 1);
    if (untilNs < Infinity) this.#step(node, untilNs, -1);

    // The period delays the catch-up after each fault that ended once the write had been acknowledged.
    for (let at = this.#timers.length - 1; at >= 0; at -= 1) {
      const timer = this.#timers[at]!;
      if (timer.sinceNs < ackNs) break;
      timer.add(node, { fromNs, untilNs, writes: 1 });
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

  catchUp(endNs: number, node: number): CatchUp {
    return this.#timers.find(({ sinceNs }) => sinceNs === endNs)!.catchUpOf(node);
  }
}
