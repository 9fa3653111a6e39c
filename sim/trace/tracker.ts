/** Follows what nodes show from one handler to the next. */
import { Log } from "../data/log.ts";
import { RecordVersion, versionOf, versionWith } from "../data/noted-record.ts";
import { SortedMap } from "../data/sorted-map.ts";
import { diffField, diffShown, differs, sameArray, same, type Shown, snapshotShown, snapshotValue } from "./change.ts";
import type { Change, FieldChange } from "./event.ts";
import { isRecord, setField } from "./value.ts";

/**
 * Follows what one node shows. `current` and `previous` are snapshots: they stay as they are. Most handlers change
 * nothing or one field, so what was seen last is also kept in the order in which it was seen: to walk along that is much
 * faster than to look every name up.
 */
export class ShownTracker {
  /** The snapshots, in which large records are versions; and as whoever looks at them sees them. */
  #held: Shown | undefined = undefined;
  #heldBefore: Shown | undefined = undefined;
  #current: Shown | undefined = undefined;
  #previous: Shown | undefined = undefined;
  // The fields of `#held` in the order in which they were seen: their names, their values, and what stands in those.
  #fields: string[] = [];
  #values: unknown[] = [];
  #contents: (Contents | undefined)[] = [];
  #hasMaps = false;
  /** The fields that differed at the last look, by their places; undefined where the fields themselves were others. */
  #differing: readonly Differing[] | undefined;

  get current(): Shown | undefined {
    return (this.#current ??= this.#hasMaps ? withRecords(this.#held) : this.#held);
  }

  /** The same, where a trace shows it so too: it has maps and large records in the order in which their keys came. */
  get whole(): Shown | undefined {
    return this.#hasMaps ? undefined : this.#held;
  }

  /** What was shown before the last change; undefined before the first. */
  get previous(): Shown | undefined {
    return (this.#previous ??= withRecords(this.#heldBefore));
  }

  /** Takes a new look; undefined where nothing changed, and then `current` and `previous` are the same as before. */
  update(next: Shown): Change | undefined {
    return this.look(next) ? this.change() : undefined;
  }

  /** What changed at the last look that saw a change. It is told apart from the look, because not everyone wants to know. */
  change(): Change {
    const before = this.#heldBefore;
    if (this.#differing === undefined || before === undefined) return diffShown(before, this.#held as Shown) ?? {};
    const change: { [field: string]: FieldChange } = {};
    for (const { index, how } of this.#differing) {
      const field = this.#fields[index] as string;
      const told = how ?? diffField(before[field], this.#values[index]);
      if (told !== undefined) setField(change, field, told);
    }
    return change;
  }

  /** Takes a new look, and says whether anything changed, as the first look always does. */
  look(next: Shown): boolean {
    if (this.#held === undefined) return this.#begin(next);
    const fields = this.#fields;
    const values = this.#values;
    let differing: Differing[] | undefined;
    let hasGaps = false;
    let index = 0;
    for (const field in next) {
      const value = next[field];
      if (value === undefined) {
        hasGaps = true;
        continue;
      }
      if (fields[index] !== field) return this.#lookAnew(next);
      if (values[index] !== value && !this.#isAsSeen(index, value)) {
        const one = { index, value, how: undefined };
        if (differing === undefined) differing = [one];
        else differing.push(one);
      }
      index += 1;
    }
    if (index !== fields.length) return this.#lookAnew(next);
    return differing !== undefined && this.#take(next, differing, hasGaps);
  }

  #begin(next: Shown): boolean {
    const snapshot = snapshotShown(next);
    this.#see(snapshot);
    this.#hold(snapshot);
    return true;
  }

  #see(snapshot: Shown): void {
    this.#fields = Object.keys(snapshot);
    this.#values = Object.values(snapshot);
    this.#contents = this.#values.map((value) => contentsOf(value, false));
    this.#hasMaps = this.#values.some(isMap);
  }

  #isAsSeen(index: number, value: unknown): boolean {
    if (typeof value !== "object") return false;
    const now = versionOf(value);
    return now === value ? isAsSeen(this.#contents[index], value) : now === this.#values[index];
  }

  #hold(snapshot: Shown): void {
    this.#previous = this.#current;
    this.#current = undefined;
    this.#heldBefore = this.#held;
    this.#held = snapshot;
  }

  /** The fields are others than before, or stand in another order. */
  #lookAnew(next: Shown): boolean {
    const fresh = snapshotShown(next);
    this.#see(fresh);
    if (diffShown(this.#held, fresh) === undefined) return false;
    this.#differing = undefined;
    this.#hold(fresh);
    return true;
  }

  /** Makes these fields current, where they do differ. `hasGaps`: some field of `next` is undefined. */
  #take(next: Shown, candidates: Differing[], hasGaps: boolean): boolean {
    let kept = 0;
    for (const one of candidates) if (this.#takeField(one)) candidates[kept++] = one;
    if (kept === 0) return false;
    this.#differing = kept === candidates.length ? candidates : candidates.slice(0, kept);
    // A copy of a copy gets a shape of its own in the engine, and invariants that meet many shapes are slow.
    const after: { [field: string]: unknown } = hasGaps ? { ...this.#held } : { ...next };
    let index = 0;
    for (const field in next) {
      const value = next[field];
      if (value === undefined) continue;
      const snapshot = this.#values[index++];
      if (hasGaps || snapshot !== value) setField(after, field, snapshot);
    }
    this.#hold(after);
    return true;
  }

  /** Says whether the field does differ, and notes how if that comes for free. */
  #takeField(field: Differing): boolean {
    const { index } = field;
    const before = this.#values[index];
    if (typeof field.value !== "object" || field.value instanceof Log) {
      if (!differs(before, field.value)) return false;
      this.#values[index] = field.value;
      this.#contents[index] = undefined;
      return true;
    }
    const value = versionOf(field.value);
    const record = changeOfRecord(this.#contents[index], value);
    const isOther = record !== undefined || differs(before, value);
    if (!isOther && !(value instanceof RecordVersion)) return false;
    const snapshot = record === undefined ? snapshotValue(value) : snapshotAfter(before as RecordVersion | Shown, value as Shown, record);
    this.#values[index] = snapshot;
    this.#hasMaps ||= isMap(snapshot);
    this.#contents[index] = record?.contents ?? contentsOf(snapshot, true);
    field.how = record && { type: "record", set: record.set, gone: [] };
    return isOther;
  }

  copy(): ShownTracker {
    const copy = new ShownTracker();
    copy.#current = this.#current;
    copy.#previous = this.#previous;
    copy.#held = this.#held;
    copy.#heldBefore = this.#heldBefore;
    copy.#fields = this.#fields.slice();
    copy.#values = this.#values.slice();
    copy.#contents = this.#contents.slice();
    copy.#hasMaps = this.#hasMaps;
    copy.#differing = this.#differing;
    return copy;
  }
}

/** A map, or a large record. */
const isMap = (value: unknown): boolean => value instanceof SortedMap || value instanceof RecordVersion;

/** Of a record with more keys, a version takes less than a copy. */
const FEW = 100;
/** With more keys a record may be kept as a table, see {@link snapshotValue}. */
const VERY_FEW = 32;

/** The quickest way to a record's next snapshot depends on its size. */
function snapshotAfter(before: RecordVersion | Shown, record: Shown, { contents, isPlain, set }: RecordChange): unknown {
  if (contents.values.length > FEW) return versionWith(before, set);
  return isPlain ? { ...record } : snapshotValue(record);
}

/** A field that differs, by its place, and how, where that is known already. */
interface Differing {
  readonly index: number;
  readonly value: unknown;
  how: FieldChange | undefined;
}

/** The same, in which large records are made when somebody looks at them. */
function withRecords(held: Shown | undefined): Shown | undefined {
  if (held === undefined || !Object.values(held).some((value) => value instanceof RecordVersion)) return held;
  const shown: { [field: string]: unknown } = { ...held };
  for (const field in held) {
    const value = held[field];
    if (value instanceof RecordVersion) Object.defineProperty(shown, field, { get: () => value.toJSON() });
  }
  return shown;
}

/** The elements of an array or a record, in order. */
interface Contents {
  /** Of a record: the names of its fields. */
  readonly keys: readonly string[] | undefined;
  readonly values: readonly unknown[];
  /** Whether keys have come or gone one by one, which is what makes a table of a record. */
  readonly hasGrown: boolean;
}

/** Undefined where a value of a snapshot is neither array nor record. */
function contentsOf(value: unknown, hasGrown: boolean): Contents | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (Array.isArray(value)) return { keys: undefined, values: value, hasGrown };
  return isRecord(value) ? { keys: Object.keys(value), values: Object.values(value), hasGrown } : undefined;
}

/** Whether a value has the contents that were seen. False may also mean that only a longer look can tell. */
function isAsSeen(seen: Contents | undefined, value: unknown): boolean {
  if (seen === undefined || typeof value !== "object" || value === null) return false;
  const { keys, values } = seen;
  if (keys === undefined) return Array.isArray(value) && sameArray(values, value);
  if (Array.isArray(value) || !isRecord(value)) return false;
  let index = 0;
  for (const key in value) {
    const element = value[key];
    if (element === undefined) continue;
    if (keys[index] !== key || values[index] !== element) return false;
    index += 1;
  }
  return index === keys.length;
}

/** What was set in a record, and what stands in it now. */
interface RecordChange {
  readonly set: { readonly [key: string]: unknown };
  readonly contents: Contents;
  /** It is hardly a table, and all of its keys have values: spread it is copied fastest. */
  readonly isPlain: boolean;
}

/** What changed in a record whose keys are those that were seen, and perhaps some behind them. Undefined: only a longer look can tell. */
function changeOfRecord(seen: Contents | undefined, value: unknown): RecordChange | undefined {
  if (seen?.keys === undefined || typeof value !== "object" || value === null || Array.isArray(value) || !isRecord(value)) return undefined;
  const set: { [key: string]: unknown } = {};
  const values = seen.values.slice();
  let { keys } = seen;
  let hasChanged = false;
  let hasGaps = false;
  let index = 0;
  for (const key in value) {
    const element = value[key];
    if (element === undefined) {
      hasGaps = true;
      continue;
    }
    if (index >= seen.keys.length) keys = [...keys, key];
    else if (keys[index] !== key) return undefined;
    if (values[index] !== element && !same(values[index], element)) {
      setField(set, key, element);
      values[index] = element;
      hasChanged = true;
    }
    index += 1;
  }
  const hasGrown = seen.hasGrown || keys !== seen.keys;
  return hasChanged && index === keys.length ? { set, contents: { keys, values, hasGrown }, isPlain: !hasGaps && (index <= VERY_FEW || !hasGrown) } : undefined;
}
