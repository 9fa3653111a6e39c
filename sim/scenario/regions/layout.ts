/**
 * Finds the measurements in a table of regions, which is either a matrix or a list of pairs:
 *
 *     rtt_ms,eu,us      from,to,rtt_ms
 *     eu,1,80           eu,us,80
 *
 * Tables come from spreadsheets, so they may also have titles, notes, a row of units and totals.
 */
import { isErrorValue, type Cell, type Row } from "../values/csv.ts";

export interface Measurement {
  readonly from: Cell;
  readonly to: Cell;
  readonly time: Cell;
}

export interface Layout {
  readonly measurements: readonly Measurement[];
  /** The cells that may name the unit, the most specific first. */
  readonly headings: readonly Cell[];
}

/** Throws an input error that points to the cell. */
export type Reject = (cell: Cell, message: string, hint?: string) => never;

export const LAYOUT_HINT =
  "write the header `from,to,rtt_ms` and a row for each pair, or a matrix with `rtt_ms` in its corner " +
  "and the same names on both sides";

/** The table is copied into the scenario, and so into every trace. */
export const MOST_REGIONS = 100;
/** The header is among the first rows. */
const MAX_HEADER_ROWS = 10;
const FROM = /\b(from|source|src|origin)\b/;
const TO = /\b(to|destination|dest|dst|target)\b/;
/** Among several columns of numbers, the first of these that matches just one heading selects it. */
const TIME_HEADINGS = [
  /\b(rtt|round ?trip)\b/,
  /\b(latency|ping|ms|us|seconds)\b/,
  /\b(median|p50)\b/,
  /\b(mean|avg|average)\b/,
];
export const SUMMARY = /^((grand |sub)?totals?|sum|average|avg|mean|median|min|max):?$/i;

export const isNumber = ({ text }: Cell): boolean => /^[-+−]?[.,]?\d/.test(text);
export const isBlank = ({ text }: Cell): boolean => /^(n\/?a|nan|null|none|x|[-–—?]*)$/i.test(text);
/** Whether a cell may be a name. `NA` is both a word and a blank, because it may mean North America. */
const isWord = (cell: Cell): boolean => !isNumber(cell) && /\p{L}/u.test(cell.text) && !isErrorValue(cell.text);
const cellAt = ({ cells, at }: Row, column: number): Cell => cells[column] ?? { text: "", at };

/** `rtt ms` for `rttMs`, `rtt_ms` and `RTT (ms)`. */
export const wordsOf = ({ text }: Cell): string =>
  text
    .replace(/([a-z])([A-Z])/g, "$1 $2")
    .toLowerCase()
    .replace(/[^a-z\dµμ]+/g, " ")
    .trim();

/** `us-east-1` for `US East (N. Virginia) us-east-1`, `eastus2` for `East US 2`, and `saopaulo` for `São Paulo`. */
export function regionName({ text }: Cell): string {
  const plain = text
    .normalize("NFKD")
    .replace(/[\u0300-\u036f\u200b]/g, "")
    .replace(/[‐-—−]/g, "-")
    .toLowerCase();
  return plain.split(/[\s()]+/).find((word) => /^[a-z]+(-[a-z]+)+-?\d+$/.test(word)) ?? plain.replace(/[\s().,']/g, "");
}

/** Drops summary rows, such as totals, and reads the rest as a matrix or else as pairs. */
export function layoutOf(allRows: readonly Row[], reject: Reject): Layout {
  // The limits are doubled, so a table has room for notes and totals.
  const tooLarge = allRows.find(({ cells }, at) => cells.length > 2 * MOST_REGIONS || at > 2 * MOST_REGIONS ** 2);
  if (tooLarge) {
    reject(
      cellAt(tooLarge, 0),
      `this table is too large for the limit of ${MOST_REGIONS} regions`,
      "keep one value for each pair that you may use",
    );
  }

  const rows = allRows.filter(({ cells }) => !SUMMARY.test(cells.find(isWord)?.text ?? ""));
  return matrixOf(rows, reject) ?? pairsOf(rows, reject);
}

/** A matrix has a header of regions, and at least one of them also labels a row. */
function matrixOf(rows: readonly Row[], reject: Reject): Layout | undefined {
  for (const [at, header] of rows.slice(0, MAX_HEADER_ROWS).entries()) {
    if (header.cells.some(isNumber)) continue;

    const body = rows.slice(at + 1).filter((row) => !isSameRow(row, header));
    const measured = body.filter(({ cells }) => cells.some(isNumber));
    const names = header.cells.map((cell) => (isWord(cell) && !SUMMARY.test(cell.text) ? regionName(cell) : undefined));
    const labelsIn = (column: number): string[] => body.map((row) => regionName(cellAt(row, column)));
    const anyCell = (column: number, matches: (cell: Cell) => boolean): boolean =>
      measured.some((row) => matches(cellAt(row, column)));

    // A region's column holds numbers or blanks. The label column is the first that names such a region in its rows.
    const regions = new Set(names.filter((_, column) => anyCell(column, (cell) => isNumber(cell) || isBlank(cell))));
    const labelColumn = names.findIndex((_, column) => labelsIn(column).some((name) => regions.has(name)));
    if (labelColumn < 0) continue;

    const labels = new Set(labelsIn(labelColumn));
    // Other columns have row numbers or notes.
    const isRegionColumn = (column: number): boolean => {
      if (column === labelColumn || !names[column]) return false;
      return labels.has(names[column]) || (column > labelColumn && anyCell(column, isNumber));
    };
    const columns = [...header.cells.entries()].filter(([column]) => isRegionColumn(column));

    for (const row of measured) rejectExtra(row, header, labelColumn, reject);

    // A row without a label or numbers may give the unit.
    const isUnits = (row: Row): boolean => cellAt(row, labelColumn).text === "" && !row.cells.some(isNumber);
    const measurements = body
      .filter((row) => !isUnits(row) && columns.some(([column]) => cellAt(row, column).text !== ""))
      .flatMap((row) =>
        columns.map(([column, to]) => ({ from: cellAt(row, labelColumn), to, time: cellAt(row, column) })),
      );
    return {
      measurements,
      headings: [cellAt(header, labelColumn), ...(body.find(isUnits)?.cells ?? []), ...titlesOf(rows, at)],
    };
  }
  return undefined;
}

/** A list of pairs has two names and a number in each row. Its first such row shows which column holds what. */
function pairsOf(rows: readonly Row[], reject: Reject): Layout {
  const isPair = ({ cells }: Row): boolean => cells.filter(isWord).length >= 2 && cells.some(isNumber);
  const first = rows.find(isPair);
  if (first === undefined) {
    return reject(
      rows[0]?.cells[0] ?? { text: "", at: 0 },
      "this table has no round trips between regions",
      LAYOUT_HINT,
    );
  }

  // The body starts at the first row that names a known region, so a row with an invalid value is not a heading.
  const namesIn = ({ cells }: Row): string[] => cells.filter(isWord).map(regionName);
  const known = new Set(rows.filter(isPair).flatMap(namesIn));
  const start = rows.findIndex((row) => namesIn(row).length >= 2 && namesIn(row).some((name) => known.has(name)));
  const above = rows.slice(0, start);
  const header = above.findLast(({ cells }) => cells.filter(isWord).length >= 3) ?? { cells: [], at: first.at };
  const columnsOf = (matches: (cell: Cell) => boolean): number[] =>
    first.cells.flatMap((cell, at) => (matches(cell) ? at : []));
  const withHeading = (columns: readonly number[], pattern: RegExp): number[] =>
    columns.filter((column) => pattern.test(wordsOf(cellAt(header, column))));

  // Headings select the columns. Without them, the first two names are the source and the destination.
  const nameColumns = columnsOf(isWord);
  const from = withHeading(nameColumns, FROM)[0] ?? nameColumns[0]!;
  const to = [...withHeading(nameColumns, TO), ...nameColumns].find((column) => column !== from)!;
  const numberColumns = columnsOf(isNumber);
  // The time is the only column of numbers, or else the first that TIME_HEADINGS singles out.
  const timeCandidates = [numberColumns, ...TIME_HEADINGS.map((pattern) => withHeading(numberColumns, pattern))];
  const time = timeCandidates.find((columns) => columns.length === 1)?.[0];
  if (time === undefined) {
    return reject(
      cellAt(header, numberColumns[0]!),
      "several columns could be the round trip",
      "keep one, and name it `rtt_ms`",
    );
  }

  const isNote = (row: Row): boolean => row.cells.filter(({ text }) => text !== "").length === 1;
  const body = rows.slice(start).filter((row) => !isSameRow(row, header) && !isNote(row));
  for (const row of body) rejectExtra(row, header.cells.length > 0 ? header : first, time, reject);

  const unitColumn = withHeading(nameColumns, /^units?$/)[0];
  const timeOf = (row: Row): Cell => {
    const cell = cellAt(row, time);
    return unitColumn === undefined || isBlank(cell)
      ? // With a column of units, `80` and `ms` become `80 ms`.
        cell
      : { ...cell, text: `${cell.text} ${cellAt(row, unitColumn).text}` };
  };
  return {
    measurements: body.map((row) => ({ from: cellAt(row, from), to: cellAt(row, to), time: timeOf(row) })),
    headings: [...above.map((row) => cellAt(row, time)).reverse(), ...titlesOf(rows, above.indexOf(header))],
  };
}

/** The cells above the header row. */
const titlesOf = (rows: readonly Row[], header: number): Cell[] =>
  rows.slice(0, Math.max(0, header)).flatMap(({ cells }) => cells);

const isSameRow = (a: Row, b: Row): boolean => a.cells.every(({ text }, at) => text === cellAt(b, at).text);

/** Rejects a number in a column without a heading. An unquoted decimal comma or a missing corner cell causes one. */
function rejectExtra({ cells }: Row, header: Row, after: number, reject: Reject): void {
  const extra = cells.find((cell, column) => column > after && isNumber(cell) && cellAt(header, column).text === "");
  if (extra !== undefined) {
    reject(extra, "this value's column has no heading", "check for a decimal comma, or a missing cell in the header");
  }
}
