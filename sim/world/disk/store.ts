import type { Stream } from "../../kernel/stream.ts";
import type { Recovery } from "../../protocol.ts";
import { WriteBuffer, type Write } from "../../runtime/durability/write-buffer.ts";
import { Medium, type Damage, type Flaw } from "./medium.ts";

/**
 * What a crash takes from a disk: nothing; what was not synced; part of that; everything. `torn` keeps a prefix of the
 * writes that were not synced, in the order in which they were made, and what `persist()` saved at once whole or not.
 * `reordered` may also keep later blocks of a real program's file without earlier ones. Elsewhere it is `torn`.
 */
export type Loss = "nothing" | "unsynced" | "torn" | "reordered" | "disk";
export const losses: readonly Loss[] = ["nothing", "unsynced", "torn", "reordered", "disk"];

/** Whether some of the unsynced writes may survive. */
export const isTorn = (lose: Loss): boolean => lose === "torn" || lose === "reordered";

/** What becomes of the pages of a sync that failed: they stay to be written, or count as written, and are lost. */
export type Pages = "dirty" | "clean";

/** How a write lands when its sync is done: where it belongs unless a fault has it lost, or land elsewhere. */
export type Landing =
  | { readonly type: "here" }
  | { readonly type: "lost"; readonly fault: number; readonly detected: boolean }
  | { readonly type: "elsewhere"; readonly fault: number; readonly detected: boolean; readonly stream: Stream };

/** A write buffer over a simulated medium, on which syncs can fail and writes can be lost or damaged. */
export class Store extends WriteBuffer {
  #medium = new Medium();

  /** True where nothing is durable. */
  get isEmpty(): boolean {
    return this.#medium.isEmpty;
  }

  /** The disk says that the sync is done. What did not land where it belongs is told to `onDamage`. */
  endSync(landingOf?: (write: Write) => Landing, onDamage?: (damage: Damage, fault: number) => void): void {
    while (this.hasWork) {
      const write = this.takeWrite();
      const landing = landingOf?.(write);
      if (landing === undefined || landing.type === "here") this.#medium.apply(write);
      else onDamage?.(this.#land(write, landing), landing.fault);
    }
    this.markSynced();
  }

  #land(write: Write, landing: Exclude<Landing, { type: "here" }>): Damage {
    return landing.type === "lost" ? this.#medium.lose(write, landing.detected) : this.#medium.misdirect(write, landing.stream, landing.detected);
  }

  /** What is lost with clean pages is told to `onDamage`; with dirty ones it stays to be written. */
  failSync(pages: Pages, onDamage?: (damage: Damage) => void): void {
    if (pages === "clean") {
      while (this.hasWork) {
        const damage = this.#medium.lose(this.takeWrite(), false);
        onDamage?.(damage);
      }
    }
    this.markFailed();
  }

  // Crashes and starts

  /**
   * The node stopped: a sync under way never ends, and of what was written some is lost. `torn` draws how many of the
   * writes are kept. The first `writtenBack` entries of a file always are.
   */
  crash(lose: Loss, stream?: Stream, writtenBack = 0): void {
    const old = [...this.pending].findLastIndex((write) => write.type === "append" && write.at < writtenBack) + 1;
    const kept = Math.max(old, this.#survivors(lose, stream));
    for (const write of [...this.pending].slice(0, kept)) this.#medium.apply(write);
    if (lose === "disk") this.#medium.wipe();
    this.discard();
    this.#readMedium();
  }

  #survivors(lose: Loss, stream: Stream | undefined): number {
    if (lose === "nothing") return this.pending.length;
    return isTorn(lose) && stream !== undefined ? stream.below(this.pending.length + 1) : 0;
  }

  /** Changes something of what is durable; undefined where nothing is. */
  rot(stream: Stream, detected: boolean): Damage | undefined {
    return this.#medium.rot(stream, detected);
  }

  /** What checksums tell a node that starts. */
  found(): readonly Flaw[] {
    return this.#medium.found();
  }

  recover(how: Exclude<Recovery, "halt">): void {
    this.#medium.recover(how);
  }

  /** A node starts: it reads what the disk holds, damage that nobody notices included. */
  mount(): void {
    this.#medium.settle();
    this.#readMedium();
  }

  #readMedium(): void {
    this.load(this.#medium.saved, this.#medium.files);
  }

  copy(): Store {
    const copy = new Store();
    this.copyInto(copy);
    copy.#medium = this.#medium.copy();
    return copy;
  }
}
