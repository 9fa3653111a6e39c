/**
 * Formats the values in the steps of an explanation: a value with all its fields, an entry of a node's state, as in
 * `term = 3`, and a write, as in `accepted[k1].ballot: 5 → 4`.
 */
import { callText } from "../../../explain/steps/calls.ts";
import type { StepChange } from "../../../explain/steps/index.ts";
import { withReadableTimes } from "../../../explain/time-fields.ts";
import { formatValue } from "../../../explain/value.ts";
import { equal, Log, SortedMap, type AnyProtocol, type Request } from "../../../protocol.ts";
import { formatExactInstant } from "../../../text/times.ts";
import { countOf } from "../../../text/units.ts";
import type { Call } from "./calls.ts";
import { shownName, withPart } from "./shown.ts";
import { deltaOf, keptEntries, type Write } from "./writes.ts";
import { entryAt, isTable, nameOf, pathOf, type Entry } from "./entries.ts";

/** In characters. The rest of a longer value is counted, as in `and 12 more`. */
const MAX_LENGTH = 600;
/** If a collection's text is longer than this, a step shows only the entries that it changed or named. */
const SHORT_LENGTH = 100;

/** `fieldName` is the field that holds the value, which says whether a number is a time. */
export function valueText(value: unknown, fieldName = "", maxLength = MAX_LENGTH): string {
  if (value === undefined) return "none";
  const text = formatValue(readable(value, fieldName), maxLength);
  if (!(value instanceof Log)) return text;

  // A log that is long, or whose start was compacted, is summarized.
  if (text.length <= SHORT_LENGTH && value.base === 0) return text;
  const size = countOf(value.length, "entry");
  return value.length > value.base ? `${size}, the last ${valueText(value.last())}` : size;
}

/** The value as plain data, in which times and stored requests are texts. */
function readable(value: unknown, fieldName: string): unknown {
  if (value instanceof Log || value instanceof SortedMap) return readable(value.toJSON(), fieldName);
  if (Array.isArray(value)) return value.map((item) => readable(item, fieldName));
  if (typeof value === "number") return readableNumber(value, fieldName);
  if (!isTable(value)) return value;

  if (isRequest(value) && "attempt" in value) return requestText(value);
  return Object.fromEntries(Object.entries(value).map(([name, inner]) => [name, readable(inner, name)]));
}

function readableNumber(value: number, fieldName: string): number | string {
  if (Math.abs(value) === Infinity) return value < 0 ? "-∞" : "∞";

  const looksLikeTime = withReadableTimes(value, fieldName) !== value;
  // A time is not rounded, because it may be a counter.
  return looksLikeTime ? formatExactInstant(value) : value;
}

export function isRequest(value: unknown): value is Request {
  if (!isTable(value)) return false;
  return typeof value["client"] === "string" && typeof value["f"] === "string" && "operation" in value;
}

export const requestText = (request: Request): string => `${request.client}'s ${operationText(request)}`;

/** `f` is the name of the operation, such as `write`. */
export function operationText({ f, key = "", value = null }: { f: string; key?: string; value?: unknown }): string {
  const fitsUsualLength = formatValue(value) === formatValue(value, MAX_LENGTH);
  if (fitsUsualLength) return callText({ name: f, key, data: value });

  const nameAndKey = `${f} ${key}`.trim();
  return `${nameAndKey} ${valueText(value)}`;
}

/** A write as the data of a step. Its path has the name that an invariant reads. */
export function changeOf(write: Write, call: Call, protocol: AnyProtocol): StepChange {
  const format = (value: unknown): string | undefined => {
    if (value instanceof Log) return countOf(value.length, "entry");
    return value === undefined ? undefined : valueText(value, nameOf(write));
  };

  const path = pathOf({ ...write, field: shownName(protocol, call, write.field) ?? write.field });
  return { field: withPart(call, write.field), path, before: format(write.before), after: format(write.after) };
}

/** A write as a line of text. Of a log or a long list, it gives the lengths and the items that differ. */
export function changeText(write: Write): string {
  const { before, after } = write;
  const path = pathOf(write);
  if (before instanceof Log && after instanceof Log) return `${path}: ${logChangeText(write, before, after)}`;

  const beforeText = valueText(before, nameOf(write));
  const afterText = valueText(after, nameOf(write));
  const areLong = Math.min(beforeText.length, afterText.length) > SHORT_LENGTH;
  if (Array.isArray(before) && Array.isArray(after) && areLong) {
    const { added, removed } = deltaOf(write);
    const lengths = `${before.length} → ${countOf(after.length, "item")}`;
    if (!equal(added, removed)) return `${path}: ${lengths}${clause("removes", removed)}${clause("adds", added)}`;
  }

  // Two attempts of a request have the same text, so their fields are shown.
  if (beforeText === afterText) {
    return `${path}: ${formatValue(before, MAX_LENGTH)} → ${formatValue(after, MAX_LENGTH)}`;
  }
  return `${path}: ${beforeText} → ${afterText}`;
}

/** Such as `3 → 4 entries; appends […]`. */
function logChangeText(write: Write, before: Log<unknown>, after: Log<unknown>): string {
  const { added, removed } = deltaOf(write);

  let text = `${before.length} → ${countOf(after.length, "entry")}`;
  text += clause(`truncates to ${keptEntries(before, after)}, which removes`, removed);
  text += clause("appends", added);
  if (before.base !== after.base) text += `; compacted entries ${before.base} → ${after.base}`;
  return text;
}

/** Empty if there are no items. */
const clause = (verb: string, items: unknown): string => (equal(items, []) ? "" : `; ${verb} ${valueText(items)}`);

/** The entries to show for an entry: itself, or of a long record those inside it that have one of these keys. */
export function narrowed(state: Call["before"], entry: Entry, keys: ReadonlySet<string>): Entry[] {
  const value = entryAt(state, entry);
  const hasKeys = isTable(value) || value instanceof SortedMap;
  if (!hasKeys || valueText(value).length <= SHORT_LENGTH) return [entry];

  const children = [...keys]
    .map((name) => ({ ...entry, segments: [...entry.segments, { name, isKey: true }] }))
    .filter((child) => entryAt(state, child) !== undefined);
  return children.length === 0 ? [entry] : children;
}

/** `named` is the entry under the name to print. */
export const entryText = (state: Call["before"], entry: Entry, named = entry): string =>
  `${pathOf(named)} = ${valueText(entryAt(state, entry), nameOf(entry))}`;
