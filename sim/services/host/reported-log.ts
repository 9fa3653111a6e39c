/**
 * An instance's log, rebuilt from the entries that it reports. It is only shown. No check reads it, because a crash or a
 * snapshot can remove entries without a report.
 */
import { isLogIndex } from "../../guests/contract/records.ts";
import { equal, Log, type Value } from "../../protocol.ts";
import type { ReportedEntry, ReportedState } from "../../runtime/assertions.ts";

/** The shape of the Raft model's entries. */
export type ShownEntry = { readonly term: number; readonly command?: Value };

export class ReportedLog {
  #entries = Log.of<ShownEntry>();
  /** Entries after it are hidden but kept, because `last` may lag behind them, or be 0 until a boot has read them. */
  #last = 0;
  /** A snapshot has replaced an unknown number of entries. The next entry shows how many. */
  #hasNewSnapshot = false;

  get shown(): Log<ShownEntry> {
    return this.#entries.truncate(this.#last);
  }

  entryAt(index: number): ShownEntry | undefined {
    return this.#hasNewSnapshot ? undefined : this.shown.at(index - 1);
  }

  /** Returns how many entries it replaces (Raft, §5.3). */
  store({ index, term, value }: ReportedEntry): number {
    if (index === 0) return 0;
    const entry = { term, ...(value !== undefined && { command: value }) };
    const position = index - 1;
    if (this.#hasNewSnapshot || position > this.#entries.length) this.#entries = this.#entries.compact(position);
    this.#hasNewSnapshot = false;
    const old = this.#entries.at(position);
    if (equal(old, entry)) {
      this.#last = Math.max(this.#last, index);
      return 0;
    }
    const replaced = old === undefined ? 0 : this.#entries.length - position;
    [this.#entries, this.#last] = [this.#entries.truncate(position).append(entry), index];
    return replaced;
  }

  onState(before: ReportedState, { first, last, snapshots }: ReportedState): void {
    if (isLogIndex(last) && last !== before["last"]) this.#last = last;
    if (isLogIndex(first)) this.#entries = this.#entries.compact(first - 1);
    else if (Number(snapshots) > Number(before["snapshots"] ?? 0)) this.#hasNewSnapshot = true;
  }
}
