/**
 * What the inspector shows of an event's payload, and of a record that the event changed. The inspector also has a
 * sentence about the event, so whatever that sentence already says is left out.
 */
import { withReadableTimes } from "../../sim/explain/time-fields.ts";
import { isSegment, payloadText } from "../../sim/wire/segments.ts";
import { describeServerTraffic } from "../../sim/wire/describe.ts";
import { countOf } from "../../sim/text/units.ts";
import { formatValue } from "../../sim/explain/value.ts";
import type { TraceEvent } from "../../sim/trace/event.ts";
import { changedKeys, inWords, isRecord } from "../drawing/fields.ts";
import type { FieldDifference } from "../model/wire.ts";

/**
 * The fields that a fault's sentence already mentions. It also mentions those that are records, such as
 * distributions.
 */
const IN_FAULT_SENTENCE = ["name", "nodes", "did", "groups", "away", "text", "lose"];
const OPERATION_KINDS = ["invoke", "ok", "fail", "info"];
const MOST_KEYS = 6;

/** The contents to show: a string for a whole payload, or else a tree. Undefined if the sentence says it all. */
export function contentsOf({ kind, name }: TraceEvent, contents: unknown, sentence: string): unknown {
  if (contents === null || contents === undefined) return undefined;
  // A segment is a piece of a service's network traffic, with its bytes as text or in base64.
  if (isSegment(contents)) {
    if ((contents.text ?? contents.base64) === undefined) return undefined;
    const text = describeServerTraffic(name, contents) ?? payloadText(contents);
    return (
      text?.replaceAll("\r\n", "\n").trim() ?? `${countOf(atob(contents.base64 ?? "").length, "byte")} of binary data`
    );
  }

  // An operation's sentence has its whole value, unless it was truncated with an ellipsis.
  if (OPERATION_KINDS.includes(kind) && !sentence.includes("…")) return undefined;
  if (!isRecord(contents)) return withReadableTimes(contents);

  const isFileChange = kind === "write" && name === "fs" && "op" in contents;
  if (isFileChange) return payloadText(contents) || undefined;

  const isFault = kind === "fault" || kind === "faultEnd";
  const isShown = ([field, value]: [string, unknown]): boolean => {
    if (isFault) return !IN_FAULT_SENTENCE.includes(field) && !isRecord(value);
    const repeatsName = field === "type" && name.endsWith(String(value));
    return !repeatsName;
  };
  const fields = Object.entries(withReadableTimes(contents, "", isFault) as object).filter(isShown);
  return fields.length === 0 ? undefined : Object.fromEntries(fields.map(withReadableBoolean));
}

/** Rewrites a boolean field for reading: `isGranted: true` becomes `granted: yes`. */
function withReadableBoolean([field, value]: [string, unknown]): [string, unknown] {
  if (typeof value !== "boolean") return [field, value];
  return [inWords(field).replace(/^is /, ""), value ? "yes" : "no"];
}

/**
 * Splits the change of a record into one for each changed key, such as `votes.n2`. A large record is truncated for
 * display, and would otherwise look the same before and after.
 */
export function byKey(difference: FieldDifference, depth = 0): FieldDifference[] {
  const { before = {}, after, field } = difference;
  if (!isRecord(before) || !isRecord(after)) return [difference];
  // A nested record stays in one piece if it is new or short.
  if (depth > 0 && (difference.before === undefined || isShort(after))) return [difference];

  const changed = changedKeys(before, after);
  if (changed.length === 0 || changed.length > MOST_KEYS) return [difference];
  const [was, is] = [before, after].map((record) => withReadableTimes(record, field) as typeof after);
  return changed.flatMap((key) =>
    byKey({ ...difference, field: `${field}.${key}`, before: was![key], after: is![key] }, depth + 1),
  );
}

const isShort = (value: unknown): boolean => !formatValue(value).endsWith("…");
