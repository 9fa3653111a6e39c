/**
 * The lines below a deciding row: its whole message, and the state that its handler read. A missing check shows there.
 *
 *     message {term: 6, lastLogIndex: 2, lastLogTerm: 2}; read term 5, votedFor null
 */
import { Log, SortedMap } from "../../../protocol.ts";
import { shorten } from "../../../text/shorten.ts";
import type { Call } from "../handlers/calls.ts";
import { contains, entryAt, isTable, nameOf, pathOf, type Entry } from "../handlers/entries.ts";
import { shownName, shownState, withPart } from "../handlers/shown.ts";
import type { Failure } from "../handlers/start.ts";
import { tokensOf } from "../handlers/tokens.ts";
import { narrowed } from "../handlers/values.ts";
import type { Findings } from "./focus.ts";
import type { Times } from "./times.ts";
import { assignmentText, briefText, hasLargeState, logEntryName } from "./values.ts";
import type { CallLine } from "./words.ts";

/** A message or a state that needs more lines ends in `…`. */
const MOST_LINES = { message: 4, state: 2 };
/** What a line needs for its label and its punctuation. */
const MARGIN = 14;

/** Without what the row itself shows in full. A change that it shortened is repeated. */
export function inputLines(call: Call, line: CallLine, findings: Findings, room: number): string[] {
  const message = line.omitsFields ? messageItems(call.input[0], room - MARGIN, findings.times) : [];
  const lines = [
    ...packed("message {", message, "}", room, MOST_LINES.message),
    ...packed("read ", stateRead(call, findings, room - MARGIN), "", room, MOST_LINES.state),
  ];
  if (line.shortenedChange) lines.push(shorten(`result: ${line.shortenedChange.text(room - MARGIN)}`, room));

  const joined = lines.join("; ");
  return lines.length > 1 && joined.length <= room ? [joined] : lines;
}

/** A message's fields. One that is longer than a line comes last, in pieces. */
function messageItems({ type: _, ...fields }: { readonly type: string }, room: number, times: Times): string[] {
  const texts = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}: ${briefText(value, name, MOST_LINES.message * room, times)}`);

  const pieces = texts.filter(({ length }) => length > room).flatMap((text) => text.split(", "));
  return [...texts.filter(({ length }) => length <= room), ...pieces.map((piece) => shorten(piece, room))];
}

/** A list between `open` and `close`, broken only between its items. */
function packed(open: string, items: readonly string[], close: string, room: number, mostLines: number): string[] {
  if (items.length === 0) return [];

  const lines: string[] = [];
  let line = open + items[0];
  for (const item of items.slice(1)) {
    if (`${line}, ${item}, …${close}`.length <= room) {
      line += `, ${item}`;
    } else if (lines.length + 1 < mostLines) {
      lines.push(`${line},`);
      line = " ".repeat(open.length) + item;
    } else {
      line += ", …";
      break;
    }
  }
  return [...lines, line + close];
}

/** The values that the handler got: first a key that the check names, then what decided the call, then short ones. */
function stateRead(call: Call, findings: Findings, room: number): string[] {
  const { failure, slice, times } = findings;
  const { protocol } = failure;
  const checkedKeys = keysNamedBy(failure);
  const deciding = slice.needs.get(call)?.deciding ?? [];
  const shown = shownState(protocol, call, call.booted) ?? {};
  const tokens = tokensOf(call);
  const entries = [...call.reads]
    .filter((field) => field in call.booted)
    .flatMap((field) => {
      const whole: Entry = { field, segments: [] };
      const fits = assignmentText(whole, call.booted[field], Infinity, times).length <= room;
      const checked = fits ? [] : entriesWithKeys(call.booted, field, checkedKeys);
      const others = narrowed(call.booted, whole, tokens);
      return [...checked, ...others.filter((other) => !checked.some((entry) => contains(other, entry)))];
    });

  const values = entries.flatMap((entry) => {
    const name = shownName(protocol, call, entry.field);
    const hasDecided = deciding.some((write) => contains(entry, write) || contains(write, entry));
    if (name === undefined && hasLargeState(call) && !hasDecided) return [];

    const value =
      name !== undefined && name in shown ? entryAt(shown, { ...entry, field: name }) : entryAt(call.booted, entry);
    const isChecked = entry.segments.some((segment) => checkedKeys.includes(segment.name));
    return {
      isChecked,
      hasDecided,
      text: readText({ ...entry, field: withPart(call, name ?? entry.field) }, value, room, times),
    };
  });
  values.sort(
    (a, b) =>
      Number(b.isChecked) - Number(a.isChecked) ||
      Number(b.hasDecided) - Number(a.hasDecided) ||
      a.text.length - b.text.length,
  );
  return [...new Set(values.map(({ text }) => text))];
}

/** The key of a failed expectation, or the names in a violation's message other than those of nodes. */
function keysNamedBy({ subject: { key, mentions }, calls }: Failure): string[] {
  if (key) return [key];
  return (mentions?.names ?? []).filter((name) => !calls[0]?.nodes.includes(name));
}

function entriesWithKeys(state: Call["before"], field: string, keys: readonly string[]): Entry[] {
  const hasKeys = isTable(state[field]) || state[field] instanceof SortedMap;
  if (!hasKeys) return [];

  const entries = keys.map((name) => ({ field, segments: [{ name, isKey: true }] }));
  return entries.filter((entry) => entryAt(state, entry) !== undefined);
}

/** Of a log that does not fit, the end matters most. */
function readText(entry: Entry, value: unknown, room: number, times: Times): string {
  const isLongLog =
    value instanceof Log && (value.base > 0 || assignmentText(entry, value, Infinity, times).length > room);
  if (!isLongLog) return assignmentText(entry, value, room, times);

  const path = pathOf(entry);
  if (value.length === value.base) return `${path}.length = ${value.length}`;

  const start = `${logEntryName(path, value.length - 1)} = `;
  return start + briefText(value.last(), nameOf(entry), room - start.length, times);
}
