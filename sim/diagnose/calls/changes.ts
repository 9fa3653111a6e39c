/** The differences between two states of a node, down to the entries that changed. */
import { withReadableTimes } from "../../explain/time-fields.ts";
import { equal, Log, SortedMap } from "../../protocol.ts";
import type { State } from "../../runtime/snapshot.ts";
import { isPlainRecord } from "../../trace/change.ts";

/** A side is undefined if the entry does not exist there. */
export interface StateChange {
  readonly path: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** A record at this depth is reported whole. */
const DEEPEST = 4;

export const changedFields = (before: State, after: State): string[] =>
  Object.keys({ ...before, ...after }).filter((field) => !equal(before[field], after[field]));

export function stateChanges(before: unknown, after: unknown, path: readonly string[] = []): StateChange[] {
  if (equal(before, after)) return [];
  if (before instanceof Log && after instanceof Log) return logChanges(before, after, path.join("."));
  if (before instanceof SortedMap && after instanceof SortedMap) {
    return after
      .changes(before)
      .flatMap((change) => stateChanges(change.before, change.after, [...path, String(change.key)]));
  }
  if (isPlainRecord(before) && isPlainRecord(after) && path.length < DEEPEST) {
    return changedFields(before, after).flatMap((key) => stateChanges(before[key], after[key], [...path, key]));
  }
  return [{ path: path.join("."), before, after }];
}

/** Entries are numbered from 1, as in the state panel. */
function logChanges(before: Log<unknown>, after: Log<unknown>, path: string): StateChange[] {
  const changes: StateChange[] = [];
  if (before.base !== after.base) {
    changes.push({ path: `${path}, compacted entries`, before: before.base, after: after.base });
  }
  const entry = (log: Log<unknown>, at: number) => (at < log.base ? undefined : log.at(at));
  for (let at = Math.max(after.base, after.commonPrefix(before)); at < Math.max(before.length, after.length); at += 1) {
    if (!equal(entry(before, at), entry(after, at))) {
      changes.push({ path: `${path} #${at + 1}`, before: entry(before, at), after: entry(after, at) });
    }
  }
  return changes;
}

/** A copy as JSON data, without `Log` and `SortedMap`. */
export const plain = (value: unknown): unknown =>
  typeof value === "object" ? JSON.parse(JSON.stringify(value)) : value;

export const readable = (value: unknown): unknown => withReadableTimes(plain(value));
