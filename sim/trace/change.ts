/**
 * What changed in what a node shows. A node shows a flat record of scalars, arrays, plain records (whose elements are
 * frozen or scalar), logs and sorted maps (immutable values). The protocol changes arrays and records in place between two looks, so
 * what was shown before is kept as a snapshot, one level deep; a snapshot is never changed.
 */
import { ArrayVersion } from "../data/array-version.ts";
import { copyOfRecord } from "../data/copy.ts";
import { listingOf } from "../data/listing.ts";
import { Log } from "../data/log.ts";
import { RecordVersion, versionOf, walked } from "../data/noted-record.ts";
import { type MapChange, SortedMap } from "../data/sorted-map.ts";
import type { Change, FieldChange } from "./event.ts";
import { ShownLog } from "./log.ts";
import { isRecord, setField } from "./value.ts";

/** What a node shows, or showed. */
export type Shown = { readonly [field: string]: unknown };
type PlainRecord = { readonly [key: string]: unknown };

const MANY_KEYS = 500;

/** What a change needs of a log; `Log` of sim/protocol.ts is one, and so is {@link ShownLog}. */
interface LogLike {
  readonly length: number;
  readonly base: number;
  slice(from?: number, to?: number): unknown[];
  commonPrefix(other: LogLike): number;
}

/** A copy, one level deep, that later changes in place do not reach. Undefined fields are left out. */
export function snapshotShown(shown: Shown): Shown {
  const copy: { [field: string]: unknown } = {};
  for (const field in shown) {
    const value = shown[field];
    if (value !== undefined) setField(copy, field, snapshotValue(versionOf(value)));
  }
  return copy;
}

export function snapshotValue(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return Object.isFrozen(value) ? value : value.slice();
  return isRecord(value) ? copyRecord(value) : value;
}

/** A copy without what is undefined. */
function copyRecord(record: PlainRecord): PlainRecord {
  const copy = copyOfRecord(record);
  const values = Object.values(copy);
  walked(record, values.length);
  if (values.includes(undefined)) for (const key in copy) if (copy[key] === undefined) delete copy[key];
  return copy;
}

/**
 * What changed between a snapshot and what a node shows now; undefined where nothing did. Called after every handler,
 * so it allocates nothing until something differs.
 */
export function diffShown(before: Shown | undefined, after: Shown): Change | undefined {
  let change: { [field: string]: FieldChange } | undefined;
  let common = 0;
  for (const field in after) {
    const value = after[field];
    if (value === undefined) continue;
    const old = before === undefined ? undefined : held(before, field);
    if (old !== undefined) common += 1;
    const how = old === value ? undefined : diffField(old, value);
    if (how !== undefined) setField((change ??= {}), field, how);
  }
  if (before === undefined || common === fieldCount(before)) return change;
  for (const field in before) {
    if (held(after, field) === undefined) setField((change ??= {}), field, { type: "set", value: undefined });
  }
  return change;
}

function fieldCount(record: PlainRecord): number {
  let count = 0;
  for (const key in record) if (record[key] !== undefined) count += 1;
  return count;
}

/** A record's own value. What every record inherits are functions, which no data is, and `__proto__`. */
function held(record: PlainRecord, key: string): unknown {
  const value = record[key];
  return typeof value === "function" || (key === "__proto__" && !Object.hasOwn(record, key)) ? undefined : value;
}

/** How a field changed whose values are not identical; undefined where they are equal after all. */
export function diffField(before: unknown, after: unknown): FieldChange | undefined {
  if (typeof after !== "object" || after === null) return Object.is(before, after) ? undefined : { type: "set", value: after };
  if (after instanceof Log) return diffLog(before, after);
  if (Array.isArray(after)) {
    const old = before instanceof ArrayVersion ? before.toJSON() : before;
    return Array.isArray(old) && sameArray(old, after) ? undefined : { type: "set", value: after.slice() };
  }
  if (after instanceof ArrayVersion) return arrayChange(after);
  if (isRecord(after)) {
    const old = before instanceof RecordVersion ? before.toJSON() : before;
    if (!isPlainRecord(old)) return { type: "set", value: copyRecord(after) };
    return diffRecord(old, after);
  }
  if (after instanceof SortedMap || after instanceof RecordVersion) return diffMap(before, after);
  return isLog(after) ? diffLog(before, after) : { type: "set", value: after };
}

/** The change from the version that `after` was made from. */
function arrayChange(after: ArrayVersion): FieldChange {
  if (after.kept === 0) return { type: "set", value: after.toJSON() };
  return { type: "array", from: after.kept, entries: after.added() };
}

function diffRecord(before: PlainRecord, after: PlainRecord): FieldChange | undefined {
  let set: { [key: string]: unknown } | undefined;
  let common = 0;
  for (const key in after) {
    const value = after[key];
    if (value === undefined) continue;
    const old = held(before, key);
    if (old !== undefined) common += 1;
    if (old !== value && !same(old, value)) setField((set ??= {}), key, value);
  }
  if (common === fieldCount(before)) return set === undefined ? undefined : { type: "record", set, gone: [] };
  const gone: string[] = [];
  for (const key in before) if (held(after, key) === undefined) gone.push(key);
  return { type: "record", set: set ?? {}, gone };
}

/** Whether {@link diffField} would find a change: it need not be said which. */
export function differs(before: unknown, after: unknown): boolean {
  if (typeof after !== "object") return !Object.is(before, after);
  if (after instanceof Log && before instanceof Log) return !sameLog(before, after);
  if (after instanceof SortedMap && before instanceof SortedMap) return after.size !== before.size || after.changes(before).some(isRealChange);
  if (after instanceof SortedMap || after instanceof RecordVersion || before instanceof RecordVersion) return diffField(before, after) !== undefined;
  return isLog(after) ? !isLog(before) || !sameLog(before, after) : !same(before, after);
}

/** A map is told as a record is, and so is a large record. */
function diffMap(before: unknown, after: SortedMap<any, unknown> | RecordVersion): FieldChange | undefined {
  const isComparable = after instanceof RecordVersion ? before instanceof RecordVersion : before instanceof SortedMap;
  if (!isComparable) return after instanceof RecordVersion ? diffField(before, after.toJSON()) : { type: "set", value: after.toJSON() };
  const changes = after.changes(before as SortedMap<any, unknown> & RecordVersion);
  // A table from the start: otherwise the engine makes a shape for each of thousands of keys.
  const set: { [key: string]: unknown } = after.size > MANY_KEYS ? Object.create(null) : {};
  const gone: string[] = [];
  let hasChanged = false;
  // By index: the list is frozen, which makes `filter` and `for … of` slow.
  for (let at = 0; at < changes.length; at += 1) {
    const change = changes[at] as MapChange<unknown, unknown>;
    if (!isRealChange(change)) continue;
    hasChanged = true;
    if (change.after === undefined) gone.push(String(change.key));
    else setField(set, String(change.key), change.after);
  }
  return hasChanged ? { type: "record", set, gone } : undefined;
}

/** A map compares its values by identity. */
function isRealChange({ before, after }: MapChange<any, unknown>): boolean {
  return !same(before, after);
}

function sameLog(before: LogLike, after: LogLike): boolean {
  return before.length === after.length && before.base === after.base && before.commonPrefix(after) === after.length;
}

function diffLog(before: unknown, after: LogLike): FieldChange | undefined {
  const { base } = after;
  const continues = isLog(before) && before.base <= base;
  const from = continues ? Math.max(base, before.commonPrefix(after)) : base;
  if (continues && from === before.length && from === after.length && before.base === base) return undefined;
  return base > 0 ? { type: "log", from, entries: after.slice(from), base } : { type: "log", from, entries: after.slice(from) };
}

function isLog(value: unknown): value is LogLike {
  return typeof value === "object" && value !== null && typeof (value as { commonPrefix?: unknown }).commonPrefix === "function";
}

export function isPlainRecord(value: unknown): value is PlainRecord {
  return typeof value === "object" && value !== null && !Array.isArray(value) && isRecord(value);
}

export function sameArray(before: readonly unknown[], after: readonly unknown[]): boolean {
  if (before.length !== after.length) return false;
  for (let index = 0; index < after.length; index += 1) {
    const old = before[index];
    if (old !== after[index] && !same(old, after[index])) return false;
  }
  return true;
}

function sameRecord(before: PlainRecord, after: PlainRecord): boolean {
  const sizeBefore = listingOf(before)?.keys.length;
  const sizeAfter = listingOf(after)?.keys.length;
  if (sizeBefore !== undefined && sizeAfter !== undefined && sizeBefore !== sizeAfter) return false;

  let common = 0;
  for (const key in after) {
    const value = after[key];
    if (value === undefined) continue;
    const old = held(before, key);
    if (old === undefined || (old !== value && !same(old, value))) return false;
    common += 1;
  }
  return common === fieldCount(before);
}

/** Equal as plain data. What is frozen keeps its identity, so this seldom looks deeper. */
export function same(before: unknown, after: unknown): boolean {
  if (Object.is(before, after)) return true;
  if (typeof before !== "object" || typeof after !== "object" || before === null || after === null) return false;
  if (Array.isArray(after)) return Array.isArray(before) && sameArray(before, after);
  if (Array.isArray(before)) return false;
  return isRecord(before) && isRecord(after) && sameRecord(before, after);
}

/**
 * What a node shows after a change: a new record that shares what did not change. Logs become {@link ShownLog}s. `own`: by
 * field, records and arrays that may change in place; those that are made here join them.
 */
export function applyChange(shown: Shown | undefined, change: Change, own?: Map<string, unknown>): Shown {
  const after: { [field: string]: unknown } = { ...shown };
  for (const field in change) {
    const how = change[field] as FieldChange;
    if (how.type === "log") setField(after, field, asShownLog(held(after, field)).changed(how.from, how.entries, how.base));
    else if (how.type === "record") setField(after, field, applyRecord(field, held(after, field), how, own));
    else if (how.type === "array") setField(after, field, applyArray(field, held(after, field), how, own));
    else if (how.value === undefined) delete after[field];
    else setField(after, field, how.value);
  }
  return after;
}

function asShownLog(value: unknown): ShownLog {
  if (value instanceof ShownLog) return value;
  return isLog(value) ? ShownLog.of(value.slice(), value.base) : ShownLog.empty;
}

export type ArrayChange = Extract<FieldChange, { type: "array" }>;

function applyArray(field: string, old: unknown, change: ArrayChange, own?: Map<string, unknown>): unknown[] {
  const before: unknown[] = Array.isArray(old) ? old : [];
  const array = own?.get(field) === before ? before : before.slice();
  changeInPlace(array, change);
  own?.set(field, array);
  return array;
}

export function changeInPlace(array: unknown[], { from, entries }: Omit<ArrayChange, "type">): void {
  if (from < array.length) array.length = from;
  for (const entry of entries) array.push(entry);
}

function applyRecord(field: string, old: unknown, { set, gone }: Extract<FieldChange, { type: "record" }>, own?: Map<string, unknown>): PlainRecord {
  const isOwn = old !== undefined && own?.get(field) === old;
  const record = (isOwn ? old : { ...(isPlainRecord(old) ? old : undefined) }) as { [key: string]: unknown };
  for (const key in set) setField(record, key, set[key]);
  for (const key of gone) delete record[key];
  own?.set(field, record);
  return record;
}
