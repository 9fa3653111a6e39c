/**
 * The difference between two states, so that a growing log or map is written and sent incrementally. A delta is plain
 * data. Values are compared by identity, which is enough because everything below a state's fields is immutable.
 *
 * For example, appending `entry` to the field `log`, which had 5 entries, gives
 * `["record", [["log", ["log", 5, [entry]]]], []]`.
 */
import { copyOfRecord, setField } from "./copy.ts";
import { Log } from "./log.ts";
import { RecordVersion, versionOf } from "./noted-record.ts";
import { SortedMap } from "./sorted-map.ts";
import { isMutableRecord } from "./is-record.ts";

type Fields = { readonly [field: string]: unknown };
type Key = string | number;

export type Delta =
  | readonly ["set", value: unknown]
  /**
   * Keep the first `kept` items, and append the others. `base` is the first position that a compacted log still has.
   */
  | readonly ["log" | "array", kept: number, appended: readonly unknown[], base?: number]
  | readonly ["map" | "record", changed: readonly (readonly [Key, Delta])[], deleted: readonly Key[]];

/** Deeper values are replaced as a whole. Linked lists would otherwise be compared link by link. */
const MAX_DEPTH = 4;
const EMPTY_LOG = Log.of<unknown>();

/** Produces the deltas between successive states of one node. */
export class DeltaTracker {
  #last: Fields;

  constructor(initial: Fields = {}) {
    this.#last = initial;
  }

  /** Undefined if nothing changed since the last call. */
  next(state: Fields): Delta | undefined {
    const snapshot = {};
    for (const [field, value] of Object.entries(state)) setField(snapshot, field, snapshotOf(versionOf(value)));
    const delta = diff(this.#last, snapshot, 0);
    this.#last = snapshot;
    return delta;
  }
}

/**
 * Handlers modify a state's top-level arrays and records in place, so those are copied. A record whose changes are
 * tracked arrives as an immutable `RecordVersion`, and becomes a plain record.
 */
function snapshotOf(value: unknown): unknown {
  if (value instanceof RecordVersion) return value.toJSON();
  if (Array.isArray(value)) return value.slice();
  return isMutableRecord(value) ? copyOfRecord(value) : value;
}

/** Undefined if there is no difference. */
function diff(before: unknown, after: unknown, depth: number): Delta | undefined {
  if (Object.is(before, after)) return undefined;
  if (after instanceof Log) return diffLogs(before, after);
  if (depth === MAX_DEPTH) return ["set", after];
  if (before instanceof SortedMap && after instanceof SortedMap) return diffMaps(before, after, depth);
  if (Array.isArray(before) && Array.isArray(after)) return diffArrays(before, after);
  if (isMutableRecord(before) && isMutableRecord(after)) return diffRecords(before, after, depth);
  return ["set", after];
}

function diffLogs(before: unknown, after: Log<unknown>): Delta | undefined {
  let kept = after.base;
  if (before instanceof Log) {
    kept = after.changedFrom(before);
    const hasSameEntries = kept === before.length && kept === after.length;
    if (hasSameEntries && before.base === after.base) return undefined;
  }
  return after.base === 0 ? ["log", kept, after.slice(kept)] : ["log", kept, after.slice(kept), after.base];
}

function diffArrays(before: readonly unknown[], after: readonly unknown[]): Delta | undefined {
  let kept = 0;
  while (kept < before.length && kept < after.length && Object.is(before[kept], after[kept])) kept += 1;
  return kept === before.length && kept === after.length ? undefined : ["array", kept, after.slice(kept)];
}

function diffMaps(before: SortedMap<Key, unknown>, after: SortedMap<Key, unknown>, depth: number): Delta | undefined {
  // A map's keys are all strings or all numbers. If their type differs, or only one map is empty, it is replaced.
  if (typeof before.first()?.[0] !== typeof after.first()?.[0]) return ["set", after];

  const changed: [Key, Delta][] = [];
  const deleted: Key[] = [];
  for (const change of after.changes(before)) {
    if (change.after === undefined) {
      deleted.push(change.key);
      continue;
    }
    const delta = diff(change.before, change.after, depth + 1);
    if (delta !== undefined) changed.push([change.key, delta]);
  }
  return changed.length + deleted.length === 0 ? undefined : ["map", changed, deleted];
}

/**
 * A key that moved is deleted and set again, because protocols iterate over records in insertion order. From
 * `{ a, b, c }` to `{ a, c, b }`, `a` stays, and `b` and `c` are deleted and then set in their new order.
 */
function diffRecords(before: Fields, after: Fields, depth: number): Delta | undefined {
  const survivingKeys = Object.keys(before).filter((key) => Object.hasOwn(after, key));
  const keys = Object.keys(after);
  let unmovedCount = 0;
  while (unmovedCount < survivingKeys.length && survivingKeys[unmovedCount] === keys[unmovedCount]) unmovedCount += 1;
  const kept = new Set(keys.slice(0, unmovedCount));

  const deleted = Object.keys(before).filter((key) => !kept.has(key));
  const changed = keys.flatMap((key): [Key, Delta][] => {
    if (!kept.has(key)) return [[key, diff(undefined, after[key], depth + 1) ?? ["set", undefined]]];
    const delta = diff(before[key], after[key], depth + 1);
    return delta === undefined ? [] : [[key, delta]];
  });
  return changed.length + deleted.length === 0 ? undefined : ["record", changed, deleted];
}

/**
 * Returns the new value, which shares what did not change with `before`. `share` is applied to each appended log entry,
 * and may return an equal entry that already exists.
 */
export function applyDelta(before: unknown, delta: Delta, share = (entry: unknown): unknown => entry): unknown {
  switch (delta[0]) {
    case "set":
      return delta[1];
    case "array":
      return [...(before as unknown[]).slice(0, delta[1]), ...delta[2]];
    case "log": {
      const [, kept, appended, base = 0] = delta;
      const prefix: Log<unknown> = before instanceof Log ? before.truncate(kept) : EMPTY_LOG;
      return appended.reduce<Log<unknown>>((log, entry) => log.append(share(entry)), prefix.compact(base));
    }
    case "map": {
      const [, changed, deleted] = delta;
      let map = deleted.reduce((rest, key) => rest.delete(key), before as SortedMap<Key, unknown>);
      for (const [key, inner] of changed) map = map.set(key, applyDelta(map.get(key), inner, share));
      return map;
    }
    case "record": {
      const [, changed, deleted] = delta;
      const record = copyOfRecord(before as Fields);
      for (const key of deleted) delete record[key];
      for (const [key, inner] of changed) setField(record, key as string, applyDelta(record[key], inner, share));
      return record;
    }
  }
}
