/** Which entries of a guest's file journal Linux would have written back by itself. The supervisor's `disk.c` does the same. */
import { seconds } from "../../kernel/time.ts";
import type { WriteBack } from "../../runtime/host.ts";

/** ext4's `commit`, and Linux's `dirty_expire_centisecs` and `dirty_writeback_centisecs`. */
const [COMMIT_NS, DIRTY_AGE_NS, INTERVAL_NS] = [seconds(5), seconds(30), seconds(5)];

export class JournalAges implements WriteBack {
  atCrash: WriteBack["atCrash"];
  readonly #clock: { readonly now: number };
  readonly #appendedNs: number[] = [];

  constructor(clock: { readonly now: number }) {
    this.#clock = clock;
  }

  onAppend(position: number): void {
    this.#appendedNs.splice(position, Infinity, this.#clock.now);
  }

  /** Returns how many entries stay in the journal. A torn crash may keep any data, so it keeps all of theirs. */
  crash(isTorn: boolean): number {
    const { now } = this.#clock;
    const countUntil = (untilNs: number): number => this.#appendedNs.findLastIndex((ns) => ns <= untilNs) + 1;
    const names = countUntil(now - COMMIT_NS);
    const data = isTorn ? names : countUntil(now - (now % INTERVAL_NS) - DIRTY_AGE_NS);
    this.atCrash = names === 0 ? undefined : { names, data };
    return names;
  }
}
