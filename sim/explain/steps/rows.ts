/**
 * A failure's rows as text. A row is one line, which is never wrapped: on a narrow terminal, its values give way.
 *
 *     324ms  n2 gets n5's Accept {n: 34} → na 34 (was 40)  paxos.ts:31
 *              read np 33
 *
 * A row that 0.16 stored may be about several nodes, and of any length. Its lines are below it, and are wrapped.
 */
import width from "../../text/width.ts";
import { paragraph } from "../../text/layout.ts";
import { shorten } from "../../text/shorten.ts";
import { formatInstant } from "../../text/times.ts";
import type { RowLine, StoryRow } from "./step.ts";

export const ROW_COLUMNS = 100;
/** What those leave for a row's input, changes and source line, after the indentation, the time and the arrow. */
export const ROW_ROOM = 84;

const ARROW = " → ";
/** The input gives way once the changes have only this much room. */
const NARROWEST_CHANGES = 16;

export const VIOLATION_MARK = "✗ ";

export function rowText({ kind, text, isViolating }: StoryRow): string {
  if (isViolating) return VIOLATION_MARK + text;
  return kind === "fault" ? `! ${text}` : text;
}

/** `:31` for `paxos.ts:31`. */
export const withoutFile = (place: string): string => place.slice(place.lastIndexOf(":"));
const fileOf = (place: string): string => place.slice(0, place.lastIndexOf(":"));

const placeSuffix = ({ place }: RowLine): string => (place === undefined ? "" : `  ${place}`);
const withBriefPlace = (line: RowLine): RowLine => ({ ...line, place: line.place && withoutFile(line.place) });

/** The changes of a row that is one call. Any further lines are then its inputs, which name no node. */
function changesOfCall({ kind, text, lines: [first, ...others] }: StoryRow): RowLine | undefined {
  if (kind !== "event" || first === undefined || others.some(({ nodes }) => nodes.length > 0)) return undefined;

  const isOfSameNodes = text.startsWith(first.nodes.join(", "));
  return isOfSameNodes && (text + first.text + placeSuffix(withBriefPlace(first))).length <= ROW_ROOM
    ? first
    : undefined;
}

/** What precedes a line below its row, as in a table or the replay. */
export function lineLabel(row: StoryRow, line: RowLine): string {
  if (line === changesOfCall(row)) return "→ ";
  return line.nodes.length === 0 ? "" : `${line.nodes.join(", ")}: `;
}

export function rowLines(rows: readonly StoryRow[], columns: number, indent = ""): string[] {
  const times = rows.map(({ timeNs }) => formatInstant(timeNs));
  const timeWidth = Math.max(0, ...times.map((time) => width(time))) + 2;
  const margin = indent + " ".repeat(timeWidth + 2);
  const room = Math.min(columns, ROW_COLUMNS) - width(indent) - timeWidth;
  const files = [...new Set(rows.flatMap(({ lines }) => lines.flatMap(({ place }) => (place ? fileOf(place) : []))))];
  const calls = callTexts(rows, room, files.length === 1);

  const lines = rows.flatMap((row, position) => {
    const start = indent + times[position]!.padEnd(timeWidth);
    const call = calls.get(row);
    if (call !== undefined) {
      const inputs = row.lines.slice(1).map(({ text }) => margin + shorten(text, room - 2));
      return [start + call, ...inputs];
    }

    const heading = row.kind === "event" ? paragraph(row.text, columns, start) : start + shorten(rowText(row), room);
    const below = row.lines.map((line) => lineLabel(row, line) + line.text + placeSuffix(line));
    return [heading, ...below.map((text) => paragraph(text, columns, margin))].flatMap((text) => text.split("\n"));
  });

  const lacksFile = files.length === 1 && !lines.some((line) => line.includes(files[0]!));
  return lacksFile ? [...lines, margin + shorten(`the lines are in ${files[0]}`, room - 2)] : lines;
}

/**
 * The rows that are one call each. Their arrows and source lines are aligned as far as each line allows. If all cite one
 * file, its name appears only where there is room left.
 */
function callTexts(rows: readonly StoryRow[], room: number, hasOneFile: boolean): Map<StoryRow, string> {
  const calls = rows.flatMap((row) => {
    const line = changesOfCall(row);
    if (line === undefined) return [];
    return {
      row,
      fullPlace: placeSuffix(line),
      ...fitted(rowText(row), hasOneFile ? withBriefPlace(line) : line, room),
    };
  });
  const widths = calls.map(({ input, changes, place }) => ({
    least: width(input),
    most: room - width(ARROW + changes + place),
  }));
  // The column that suits the most rows.
  const rowsAlignedAt = (column: number): number =>
    widths.filter(({ least, most }) => least <= column && column <= most).length;
  const columns = widths.map(({ least }) => least).sort((a, b) => rowsAlignedAt(b) - rowsAlignedAt(a) || a - b);
  const arrowColumn = columns[0] ?? 0;

  const aligned = calls.map(({ row, input, changes, place, fullPlace }) => {
    // A file's name is worth more than an aligned arrow.
    const cited = width(input + ARROW + changes + fullPlace) <= room ? fullPlace : place;
    const spare = room - width(ARROW + changes + cited);
    return { row, text: input.padEnd(Math.min(arrowColumn, spare)) + ARROW + changes, place: cited };
  });
  const rightEdge = Math.max(0, ...aligned.map(({ text, place }) => (place === "" ? 0 : width(text + place))));
  return new Map(
    aligned.map(({ row, text, place }) => [row, (text.padEnd(rightEdge - width(place)) + place).trimEnd()]),
  );
}

/** The changes give way first, then the source line, and then the input. */
function fitted(input: string, line: RowLine, room: number): { input: string; changes: string; place: string } {
  const roomForChanges = room - width(input + ARROW);
  const least = Math.min(NARROWEST_CHANGES, width(line.text));
  const place = roomForChanges - width(placeSuffix(line)) >= least ? placeSuffix(line) : "";
  const changes = shorten(line.text, Math.max(least, roomForChanges - width(place)));
  return { input: shorten(input, Math.max(1, room - width(ARROW + changes + place))), changes, place };
}
