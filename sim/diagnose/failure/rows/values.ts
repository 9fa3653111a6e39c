/** Values and changes, as short as a row needs them. What does not fit ends in `…`, and is never counted. */
import { equal, Log, SortedMap } from "../../../protocol.ts";
import type { State } from "../../../runtime/snapshot.ts";
import { shorten } from "../../../text/shorten.ts";
import { formatExactInstant } from "../../../text/times.ts";
import type { Call } from "../handlers/calls.ts";
import { isTable, nameOf, pathOf, type Entry } from "../handlers/entries.ts";
import { isRequest, requestText, valueText } from "../handlers/values.ts";
import { deltaOf, keptEntries, type Write } from "../handlers/writes.ts";
import type { Times } from "./times.ts";

/** In characters. Of a longer list, a change shows only the items that it added or removed. */
export const SHORT_VALUE = 24;
/** With less room, a nested value would be little more than its brackets. */
const LEAST_NESTED = 12;
/** A state with at most so many fields is shown whole, because a missing update leaves no dependence to follow. */
const FEW_FIELDS = 8;

export const hasLargeState = ({ after }: Call): boolean => Object.keys(after).length > FEW_FIELDS;

/** Whether it only notes or forgets a request that waits for its reply. */
export function onlyTracksRequest(write: Write): boolean {
  const { added, removed } = deltaOf(write);
  const items = [added, removed].flat().filter((item) => item != null);
  const wrapsRequest = (item: unknown): boolean =>
    isTable(item) && Object.keys(item).length <= 2 && Object.values(item).some(isRequest);
  return items.length > 0 && items.every((item) => isRequest(item) || wrapsRequest(item));
}

/** Whether it takes something back. A missing check often shows in such a change. */
export const isSetback = ({ direction }: Write): boolean =>
  ["lowers", "truncates", "rewrites", "duplicates"].includes(direction);

/** The same, except that a node which stores a client's lower value takes nothing back. */
export const movesBackwards = ({ hook, input }: Call, write: Write): boolean =>
  isSetback(write) && !(hook === "onRequest" && write.after === input[0].value);

/** A request, or the copy of one in a log's entry. */
const isOperation = (value: any): boolean =>
  isTable(value) && ["client", "f", "key"].every((field) => typeof value[field] === "string");

/** Plain data, with each operation and time as its text, and without the fields that say nothing. */
function abbreviated(value: any, times: Times): unknown {
  if (times.has(value)) return formatExactInstant(value);
  if (Array.isArray(value)) return value.map((item) => abbreviated(item, times));
  if (value instanceof Log) return abbreviated(value.slice(value.base), times);
  if (value instanceof SortedMap) return abbreviated(value.toJSON(), times);
  if (isOperation(value)) return requestText(value);
  if (!isTable(value)) return value;

  const fields = Object.entries(value).filter(([, inner]) => inner !== undefined);
  return Object.fromEntries(fields.map(([name, inner]) => [name, abbreviated(inner, times)]));
}

/** The whole value, or its first items and `…`. `name` is the field that holds it. */
export function briefText(value: unknown, name: string, room: number, times: Times): string {
  return fittedText(abbreviated(value, times), name, room);
}

function fittedText(plain: unknown, name: string, room: number): string {
  const whole = valueText(plain, name, Infinity);
  if (whole.length <= room) return whole;

  // A part of `null` or of a number says nothing, or reads as another value.
  const isIndivisible = plain === null || typeof plain === "boolean" || typeof plain === "number";
  if (isIndivisible) return whole;
  return Array.isArray(plain) || isTable(plain) ? firstItems(plain, name, room) : shorten(whole, Math.max(1, room));
}

function firstItems(collection: State | unknown[], name: string, room: number): string {
  const isList = Array.isArray(collection);
  const entries = Object.entries(collection);
  // A record loses its last fields, and an empty one says least.
  if (!isList) entries.sort(([, a], [, b]) => Number(a === null) - Number(b === null));
  const enclosed = (texts: readonly string[]): string => {
    const items = (texts.length < entries.length ? [...texts, "…"] : texts).join(", ");
    return isList ? `[${items}]` : `{${items}}`;
  };

  const texts: string[] = [];
  for (const [key, inner] of entries) {
    const label = isList ? "" : `${key}: `;
    const roomLeft = room - enclosed([...texts, label]).length;
    const mayShorten = typeof inner === "object" && roomLeft >= LEAST_NESTED;
    const text = fittedText(inner, isList ? name : key, mayShorten ? roomLeft : Infinity);
    if (text.length > roomLeft) break;
    texts.push(label + text);
  }
  return enclosed(texts);
}

/** `role leader` for a field, and `accepted[k1].ballot = 4` for an entry inside one. */
export function assignmentText(entry: Entry, value: unknown, room: number, times: Times): string {
  const start = `${pathOf(entry)}${entry.segments.length > 0 ? " =" : ""} `;
  return start + briefText(value, nameOf(entry), room - start.length, times);
}

/** `role leader`, `ballot 4 (was 5)` or `queue loses [7]`. `loss` says why a restart lost the old value. */
export function changeText(write: Write, room: number, times: Times, loss?: string): string {
  const { before, after, direction } = write;
  const notes = loss === undefined ? [] : [loss];
  const noted = (textIn: (roomLeft: number) => string): string => {
    const suffix = notes.length === 0 ? "" : ` (${notes.join(", ")})`;
    return textIn(room - suffix.length) + suffix;
  };

  if (before instanceof Log && after instanceof Log) return noted((left) => logText(write, before, after, left, times));
  if (showsItems(write, times)) return noted((left) => itemsText(write, left, times));

  const isBackwards = loss !== undefined || isSetback(write) || direction === "shortens" || direction === "clears";
  if (isBackwards && before !== undefined) notes.unshift(`was ${briefText(before, nameOf(write), SHORT_VALUE, times)}`);
  return noted((left) =>
    after === undefined ? `removes ${pathOf(write)}` : assignmentText(write, after, left, times),
  );
}

/** Whether the items that a list gained or lost say more than its new value. */
function showsItems(write: Write, times: Times): boolean {
  const { before, after, direction } = write;
  if (!Array.isArray(before) || !Array.isArray(after)) return false;

  const { added, removed } = deltaOf(write);
  const isLong = briefText(after, "", Infinity, times).length > SHORT_VALUE;
  return !equal(added, removed) && (isLong || direction === "shortens");
}

/** `queue loses [7] and gains [9]` */
function itemsText(write: Write, room: number, times: Times): string {
  const { added, removed } = deltaOf(write);
  const clauses = Object.entries({ loses: removed, gains: added }).filter(([, items]) => !equal(items, []));
  const textOf = (roomOfEach: number): string =>
    clauses.map(([verb, items]) => `${verb} ${briefText(items, nameOf(write), roomOfEach, times)}`).join(" and ");

  const start = `${pathOf(write)} `;
  const spare = room - start.length - textOf(0).length;
  return start + textOf("[…]".length + Math.floor(spare / clauses.length));
}

/** `position` counts from 0, and the name from 1. */
export const logEntryName = (path: string, position: number): string => `${path} entry ${position + 1}`;

/** `log entry 3 = {term: 3}` or `loses log entries 2..3`. Entries count from 1, as in the replay's pane. */
function logText(write: Write, before: Log<unknown>, after: Log<unknown>, room: number, times: Times): string {
  const range = (from: number, end: number): string =>
    end > from + 1 ? `${pathOf(write)} entries ${from + 1}..${end}` : logEntryName(pathOf(write), from);
  const kept = keptEntries(before, after);
  const firstNew = Math.max(kept, after.base);

  if (firstNew >= after.length) {
    if (after.length < before.length) return `loses ${range(after.length, before.length)}`;
    if (after.base < before.base) return `restores ${range(after.base, before.base)}`;
    return `compacts ${range(before.base, after.base)}`;
  }

  const start = `${firstNew < before.length ? "overwrites " : ""}${range(firstNew, after.length)} = `;
  const added = after.slice(firstNew);
  return start + briefText(added.length === 1 ? added[0] : added, nameOf(write), room - start.length, times);
}
