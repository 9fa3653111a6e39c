/**
 * The driver's copy of the state of a node that runs as a real process, rebuilt from the deltas that the node sends.
 * Invariants may detect changes by object identity, which the simulator preserves across messages and restarts and
 * serialization does not. The mirror restores it for log entries and across restarts.
 */
import { encode } from "../../data/codec.ts";
import { applyDelta, type Delta } from "../../data/delta.ts";
import { equal } from "../../data/equal.ts";
import { getOrAdd } from "../../data/maps.ts";
import { mapValues } from "../../data/records.ts";
import { SortedMap } from "../../data/sorted-map.ts";
import type { State } from "../../runtime/snapshot.ts";
import { isMutableRecord } from "../../data/is-record.ts";

/** One object for each distinct log entry, by its encoding. All nodes of a run share it. */
export type EntryPool = Map<string, unknown>;

export class StateMirror {
  fields: State = {};
  readonly #entries: EntryPool;
  #isRestarted = false;

  constructor(entries: EntryPool) {
    this.#entries = entries;
  }

  /** The next delta comes from a new process, and starts from an empty state. */
  restart(): void {
    this.#isRestarted = true;
  }

  apply(delta: Delta | undefined): void {
    const base = this.#isRestarted ? {} : this.fields;
    const fields = delta === undefined ? base : applyDelta(base, delta, (entry) => this.#pooled(entry));
    this.fields = (this.#isRestarted ? reusing(this.fields, fields) : fields) as State;
    this.#isRestarted = false;
  }

  #pooled(entry: unknown): unknown {
    const text = encode(entry);
    return getOrAdd(this.#entries, text, () => entry);
  }
}

/** `fresh`, in which every part that equals the same part of `old` is replaced by that object. */
function reusing(old: unknown, fresh: unknown): unknown {
  if (equal(old, fresh)) return old;
  if (old instanceof SortedMap && fresh instanceof SortedMap && typeof old.first()?.[0] === typeof fresh.first()?.[0]) {
    return SortedMap.of([...fresh].map(([key, value]) => [key, reusing(old.get(key), value)]));
  }
  if (Array.isArray(old) && Array.isArray(fresh)) return fresh.map((item, index) => reusing(old[index], item));
  if (!isMutableRecord(old) || !isMutableRecord(fresh)) return fresh;
  return mapValues(fresh, (value, key) => reusing(old[key], value));
}
