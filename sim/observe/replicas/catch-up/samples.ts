/**
 * Estimates the periods in which replicas lack writes from a `ReplicaReader`, for a protocol without a record of copies.
 * A period begins at a fault's end, and lasts until the first reading at which the replica lacks none of the writes that
 * were acknowledged by then. A `CatchUpTimer` turns the periods into times.
 */
import { addTo } from "../../../data/maps.ts";
import { CatchUpTimer, type CatchUp } from "../../../record/copies/catch-up.ts";
import type { Mark } from "./reader.ts";

/** A period that has not ended. */
interface OpenWait {
  readonly timer: CatchUpTimer;
  readonly writes: number;
  readonly countMissing: Mark;
}

export class SampledWaits {
  /** By the time at which the fault ended. */
  readonly #timers = new Map<number, CatchUpTimer>();
  /** By replica, the oldest first. */
  readonly #open = new Map<number, OpenWait[]>();

  get hasOpenWaits(): boolean {
    return this.#open.size > 0;
  }

  /** `behind` has the number of writes that each replica lacks. */
  endFault(atNs: number, countMissing: Mark, behind: ReadonlyMap<number, number>): void {
    const timer = new CatchUpTimer(atNs);
    this.#timers.set(atNs, timer);

    for (const [replica, writes] of behind) {
      addTo(this.#open, replica, { timer, writes, countMissing });
    }
  }

  /**
   * Ends the waits that are over. `refresh` reads a replica, and returns whether it is up and has a copy. `recheck` also
   * looks for the writes that it had before: one that adopts a peer's state may gain one write and lose another.
   */
  read(nowNs: number, refresh: (replica: number) => boolean, recheck: (replica: number) => void): void {
    for (const [replica, waits] of this.#open) {
      const seemsComplete = refresh(replica) && waits[0]!.countMissing(replica) === 0;
      if (!seemsComplete) continue;

      recheck(replica);
      while (waits[0]?.countMissing(replica) === 0) close(waits.shift()!, replica, nowNs);
      if (waits.length === 0) this.#open.delete(replica);
    }
  }

  endRun(): void {
    for (const [replica, waits] of this.#open) {
      for (const wait of waits) close(wait, replica, Infinity);
    }
    this.#open.clear();
  }

  catchUp(endNs: number, replica: number): CatchUp {
    return this.#timers.get(endNs)!.catchUpOf(replica);
  }
}

function close({ timer, writes }: OpenWait, replica: number, untilNs: number): void {
  timer.add(replica, { fromNs: timer.sinceNs, untilNs, writes });
}
