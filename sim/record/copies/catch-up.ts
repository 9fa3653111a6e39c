/**
 * The one rule that times a catch-up. A replica has caught up at the first instant, from a fault's end on, at which it
 * lacks none of the writes that were acknowledged by that end.
 *
 * A source reports the periods in which a replica lacked such writes, in any order. If a partition heals at 5 s, and n3
 * lacks one write from 4 s to 5.1 s and another from 5.05 s to 5.2 s, it was 1 write behind and took 200 ms. A write that
 * it loses at 6 s does not count.
 *
 * The sources are the record of copies (backlog.ts), samples of the replicas (sim/observe/replicas/catch-up/samples.ts), and the
 * history of a rerun (sim/diagnose/spread/catch-up-times.ts).
 */

/** A period in which a replica lacked writes. `untilNs` is Infinity if it still did at the end of the run. */
export interface Wait {
  readonly fromNs: number;
  readonly untilNs: number;
  /** How many it lacked. A replica that is down waits even if its disk has every write. */
  readonly writes: number;
}

export interface CatchUp {
  /** How many writes the replica lacked when the fault ended. */
  readonly behind: number;
  /** Infinity if it did not catch up. */
  readonly afterNs: number;
}

/** The replicas' progress after the end of one fault. Nodes are numbers. */
export class CatchUpTimer {
  readonly sinceNs: number;
  /** By node. */
  readonly #behind: number[] = [];
  /** By node, and by the start of a wait: its end. Waits that began before `sinceNs` are merged under that time. */
  readonly #waits: (Map<number, number> | undefined)[] = [];

  constructor(sinceNs: number) {
    this.sinceNs = sinceNs;
  }

  add(node: number, { fromNs, untilNs, writes }: Wait): void {
    if (untilNs < this.sinceNs) return;
    if (fromNs <= this.sinceNs) this.#behind[node] = (this.#behind[node] ?? 0) + writes;

    const waits = (this.#waits[node] ??= new Map<number, number>());
    const startNs = Math.max(fromNs, this.sinceNs);
    waits.set(startNs, Math.max(untilNs, waits.get(startNs) ?? 0));
  }

  catchUpOf(node: number): CatchUp {
    const earliestFirst = [...(this.#waits[node] ?? [])].sort(([a], [b]) => a - b);

    let caughtUpNs = this.sinceNs;
    for (const [fromNs, untilNs] of earliestFirst) {
      if (fromNs > caughtUpNs) break;
      caughtUpNs = Math.max(caughtUpNs, untilNs);
    }
    return { behind: this.#behind[node] ?? 0, afterNs: caughtUpNs - this.sinceNs };
  }
}
