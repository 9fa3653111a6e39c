/**
 * Reads the lag of an architecture's copies. A copy is a store that follows another, its source. Its lag is the number
 * of the source's changes that it has not applied. A change is identified by its key and its `cause`.
 *
 * A `cause` is the id of the client's request or the job's tick that led to a write, so the source's write and the
 * copy's share it. The event `STORE/call.written` reports a write, and `STORE/call.rejected` one that was refused.
 */
import { equal } from "../../../data/equal.ts";
import { partOf, withinPart } from "../../../record/leaders.ts";
import type { CallWritten } from "../../../trace/architecture.ts";
import type { TraceEvent } from "../../../trace/event.ts";
import type { Mark, ReplicaReader } from "./reader.ts";

interface Change extends CallWritten {
  readonly event: number;
}

class Copy {
  /** By key: the source's changes that the copy lacks, oldest first. */
  readonly missing = new Map<string, Change[]>();
  /** By key: the newest change that the copy has applied. */
  readonly #newest = new Map<string, Change>();
  /** Every change of the source, by cause and key. */
  readonly #changes = new Map<string, Change>();
  /** The changes that the copy applied before the source reported them, by key and cause. */
  readonly #early = new Set<string>();

  /** The source made a change. */
  change(change: Change): void {
    const { key, cause } = change;
    if (this.#changes.has(`${cause} ${key}`)) return;
    this.#changes.set(`${cause} ${key}`, change);
    this.missing.set(key, [...(this.missing.get(key) ?? []), change]);
    // The copy wrote this change before the source reported it, so it is applied now (`isWritten` is true).
    if (this.#early.delete(`${cause} ${key}`)) this.apply(change, true);
  }

  /**
   * The copy wrote a change, or rejected it if `isWritten` is false. Either way the change is no longer missing.
   *
   * Example: the source writes k = 1 and then k = 2. When the copy writes 2, neither change is missing. If it then
   * writes 1, the change to 2 is missing again.
   */
  apply({ key, cause, value }: CallWritten, isWritten: boolean): void {
    const change = this.#changes.get(`${cause} ${key}`);
    if (change === undefined) {
      this.#early.add(`${cause} ${key}`);
      return;
    }

    const newest = this.#newest.get(key) ?? change;
    // A value also covers the earlier changes of its key. An `add`, which has no value, covers only itself.
    const staysMissing = (missing: Change): boolean =>
      value === undefined ? missing !== change : missing.event > change.event;
    const stillMissing = (this.missing.get(key) ?? []).filter(staysMissing);

    const wroteChange = isWritten && value != null && equal(value, change.value);
    const overwritesNewest = wroteChange && !equal(value, newest.value);
    if (newest.event <= change.event) this.#newest.set(key, change);
    else if (overwritesNewest && !stillMissing.includes(newest)) stillMissing.unshift(newest);

    if (stillMissing.length > 0) this.missing.set(key, stillMissing);
    else this.missing.delete(key);
  }
}

export class CopyReader implements ReplicaReader {
  readonly unit = "change";
  readonly names: readonly string[];
  readonly #sources: readonly string[];
  readonly #copies: readonly Copy[];
  #lastChange = -1;

  constructor(pairs: readonly (readonly [copy: string, source: string])[]) {
    this.names = pairs.map(([copy]) => copy);
    this.#sources = pairs.map(([, source]) => source);
    this.#copies = pairs.map(() => new Copy());
  }

  get isMeasured(): boolean {
    return this.#lastChange >= 0;
  }

  event({ id, kind, name, data }: TraceEvent): void {
    const isWritten = withinPart(name) === "call.written";
    if (kind !== "emit" || (!isWritten && withinPart(name) !== "call.rejected")) return;
    this.#copies.forEach((copy, index) => {
      if (partOf(name) === this.names[index]) copy.apply(data as CallWritten, isWritten);
      if (partOf(name) !== this.#sources[index] || !isWritten) return;
      copy.change({ ...(data as CallWritten), event: id });
      this.#lastChange = id;
    });
  }

  /** `event` keeps everything up to date, so there is nothing to read again. */
  refresh(): boolean {
    return true;
  }

  /**
   * Takes a snapshot of the source's progress. The returned function counts how many of the changes made before this
   * call the copy at `index` still lacks. Undefined if no source has changed yet.
   */
  mark(): Mark | undefined {
    const last = this.#lastChange;
    const mark: Mark = (index) =>
      [...this.#copies[index]!.missing.values()].flat().filter((change) => change.event <= last).length;
    return this.isMeasured ? mark : undefined;
  }
}
