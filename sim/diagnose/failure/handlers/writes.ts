/**
 * Compares a node's state before and after a call, and lists the entries (`entries.ts`) that changed. For example, from
 * `{ accepted: { k1: { ballot: 5 } } }` to `{ accepted: { k1: { ballot: 4 } } }` there is one write:
 *
 *     accepted[k1].ballot, before: 5, after: 4, direction: "lowers"
 *
 * The comparison descends into records, sorted maps and lists of records. A log, or any other list, is one entry.
 */
import { equal, Log, SortedMap } from "../../../protocol.ts";
import type { State } from "../../../runtime/snapshot.ts";
import { isTable, type Segment } from "./entries.ts";

/** What a write does to its entry. */
export type Direction =
  | "sets"
  | "clears"
  // Of a number:
  | "raises"
  | "lowers"
  // Of a list or a log:
  | "extends"
  // Of a list:
  | "shortens"
  | "duplicates"
  // Of a log:
  | "truncates"
  | "rewrites"
  | "compacts"
  // Anything else:
  | "replaces";

/** `before` or `after` is undefined if the entry does not exist there. */
export interface Write {
  readonly field: string;
  readonly segments: readonly Segment[];
  readonly before: unknown;
  readonly after: unknown;
  readonly direction: Direction;
}

/** A record or a list whose path has this many segments is compared as a whole. */
const MAX_DEPTH = 4;

/** A name with a digit is taken for a key. `knownKeys` are keys even without one, such as the names of nodes. */
export function writesBetween(oldState: State, newState: State, knownKeys: ReadonlySet<string>): Write[] {
  const writes: Write[] = [];

  function compare(field: string, segments: readonly Segment[], before: unknown, after: unknown): void {
    if (before === after) return;
    const mayDescend = segments.length < MAX_DEPTH;
    const compareChild = (name: string, isSurelyKey: boolean, childBefore: unknown, childAfter: unknown): void => {
      if (childBefore === childAfter) return;
      const isKey = isSurelyKey || knownKeys.has(name) || /\d/.test(name);
      compare(field, [...segments, { name, isKey }], childBefore, childAfter);
    };

    if (before instanceof SortedMap && after instanceof SortedMap) {
      for (const change of after.changes(before)) compareChild(String(change.key), true, change.before, change.after);
    } else if (mayDescend && isTable(before) && isTable(after)) {
      for (const name of Object.keys({ ...before, ...after })) {
        // A name that comes or goes directly in a field is taken for a key too.
        const comesOrGoes = !(name in before && name in after);
        compareChild(name, segments.length === 0 && comesOrGoes, before[name], after[name]);
      }
    } else if (mayDescend && isListOfRecords(before) && isListOfRecords(after) && areAligned(before, after)) {
      before.forEach((item, index) => compareChild(String(index), true, item, after[index]));
    } else if (!equal(before, after)) {
      writes.push({ field, segments, before, after, direction: directionOf(before, after) });
    }
  }

  for (const field in { ...oldState, ...newState }) compare(field, [], oldState[field], newState[field]);
  return writes;
}

const isListOfRecords = (value: unknown): value is readonly State[] => Array.isArray(value) && isTable(value[0]);

/** Whether two lists can be compared position by position. */
function areAligned(before: readonly unknown[], after: readonly unknown[]): boolean {
  return before.length === after.length && !isShifted(before, after);
}

/** Whether a list lost one item and gained one at its end. By position, every item in between would seem to change. */
function isShifted(before: readonly unknown[], after: readonly unknown[]): boolean {
  if (equal(before.at(-1), after.at(-1))) return false;

  const firstChanged = before.findIndex((item, index) => !equal(item, after[index]));
  return firstChanged < before.length - 1 && equal(before.slice(firstChanged + 1), after.slice(firstChanged, -1));
}

export function directionOf(before: unknown, after: unknown): Direction {
  if (after === undefined) return "clears";
  if (before === undefined || before === null) return "sets";
  if (after === null) return "clears";

  if (typeof before === "number" && typeof after === "number") return after > before ? "raises" : "lowers";
  if (before instanceof Log && after instanceof Log) return directionOfLog(before, after);
  if (Array.isArray(before) && Array.isArray(after)) return directionOfList(before, after);
  return "replaces";
}

function directionOfLog(before: Log<unknown>, after: Log<unknown>): Direction {
  const kept = keptEntries(before, after);
  if (kept < before.length) return kept < after.length ? "rewrites" : "truncates";
  return after.base === before.base ? "extends" : "compacts";
}

function directionOfList(before: readonly unknown[], after: readonly unknown[]): Direction {
  if (after.length === before.length) return "replaces";
  if (after.length < before.length) return "shortens";

  const duplicatesIn = (items: readonly unknown[]): number => items.length - new Set(items).size;
  return duplicatesIn(after) > duplicatesIn(before) ? "duplicates" : "extends";
}

/** The length of the prefix that two logs share. */
export function keptEntries(before: Log<unknown>, after: Log<unknown>): number {
  const shorterLength = Math.min(before.length, after.length);
  let kept = after.commonPrefix(before);
  while (kept < shorterLength && equal(before.at(kept), after.at(kept))) kept += 1;
  return kept;
}

/** What the write added and what it removed. Of a list or a log, only the items that differ. */
export function deltaOf({ before, after }: Write): { readonly added: unknown; readonly removed: unknown } {
  if (before instanceof Log && after instanceof Log) {
    const kept = keptEntries(before, after);
    return { added: after.slice(kept), removed: before.slice(kept) };
  }
  if (!Array.isArray(before) || !Array.isArray(after)) return { added: after, removed: before };

  // Each new item cancels one equal old item, if there is one.
  const added: unknown[] = [];
  const removed = [...before];
  after.forEach((item) => {
    const index = removed.findIndex((oldItem) => equal(oldItem, item));
    if (index < 0) added.push(item);
    else removed.splice(index, 1);
  });
  return { added, removed };
}
