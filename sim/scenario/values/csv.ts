/**
 * Reads tables as programs and spreadsheets save them: cells separated by commas, semicolons or tabs, with quotes,
 * comments, title rows and empty rows. It also writes cells so that no spreadsheet takes them for formulas.
 */
import { increment } from "../../data/maps.ts";

export interface Cell {
  /** The cell's text, without quotes and surrounding space. */
  readonly text: string;
  /** The offset of that text in the table. */
  readonly at: number;
}

export interface Row {
  readonly cells: readonly Cell[];
  readonly at: number;
}

/** The separator of cells. It is "" for a table with one column. */
export type Separator = "," | ";" | "\t" | "";

export interface Table {
  /** The non-empty rows. */
  readonly rows: readonly Row[];
  /** The text after the `#` of each comment line. */
  readonly comments: readonly Cell[];
  readonly separator: Separator;
}

/** The number of rows from which the separator is detected. */
const HEAD = 50;

/** A table that was copied from Markdown may bring its code fence along. */
const FENCE = /^(```|~~~)\w*$/;

export function readCsv(text: string): Table {
  const named = /^\s*"?sep=([,;\t])"?[,;\t\s]*?(?:\r?\n|$)/.exec(text);
  const from = named?.[0].length ?? 0;
  const separator = (named?.[1] as Separator | undefined) ?? separatorOf(text);
  const rows: Row[] = [];
  const comments: Cell[] = [];
  for (const row of new Rows(text, separator, from)) {
    if (row.comment !== undefined) comments.push(row.comment);
    else if (row.cells.some((cell) => cell.text !== "" && !FENCE.test(cell.text))) rows.push(row);
  }
  return { rows, comments, separator };
}

/** The separator that splits the most rows into equally many cells. A comma loses a tie, because it may be decimal. */
function separatorOf(text: string): Separator {
  let best: Separator = "";
  let most = 0;
  for (const separator of [";", "\t", ","] as const) {
    const widths = new Map<number, number>();
    let left = HEAD;
    for (const { cells, comment } of new Rows(text, separator, 0)) {
      if (comment === undefined && cells.length > 1) increment(widths, cells.length);
      if (--left === 0) break;
    }
    const alike = Math.max(0, ...widths.values());
    if (alike > most) [best, most] = [separator, alike];
  }
  return best === "," && isOneColumn(text) ? "" : best;
}

const ONE_NUMBER = /^\s*"?[-+]?\d+,\d+(?:[eE][-+]?\d+)?\s*([A-Za-zµμ]*)"?\s*$/;

/** Whether a table's commas are decimal marks: each line is one number, with a unit or under a single heading. */
function isOneColumn(text: string): boolean {
  const lines = text.split("\n", HEAD).filter((line) => line.trim() !== "" && !line.startsWith("#"));
  const [first = "", ...others] = lines;
  const isHeaded = !first.includes(",") && !/^\s*[-+.\d]/.test(first);
  const numbers = (isHeaded ? others : lines).map(
    (line) => ONE_NUMBER.exec(line) ?? (/^\s*[-+]?\d+\s*$/.test(line) ? ["", ""] : undefined),
  );
  return numbers.length > 0 && numbers.every((number) => number !== undefined && (isHeaded || number[1] !== ""));
}

type FoundRow = Row & { readonly comment?: Cell };

/**
 * Matches a spreadsheet's error value, such as `#N/A`, `#DIV/0!` or `#WERT!`. Any other text after `#` is a comment.
 */
const ERROR_VALUE = /^#(?=.*\p{Lu})[\p{Lu}\d_/]+[!?]?$/u;

export const isErrorValue = (text: string): boolean => ERROR_VALUE.test(text);

class Rows implements Iterable<FoundRow> {
  readonly #text: string;
  readonly #separator: string;
  #at: number;
  /** After a quote that is never closed, all quotes are ordinary characters. */
  #hasQuotes = true;

  constructor(text: string, separator: Separator, from: number) {
    this.#text = text;
    this.#separator = separator;
    this.#at = from === 0 && text.startsWith("\uFEFF") ? 1 : from;
  }

  *[Symbol.iterator](): Generator<FoundRow> {
    while (this.#at < this.#text.length) yield this.#row();
  }

  #row(): FoundRow {
    const at = this.#at;
    const cells: Cell[] = [];
    do cells.push(this.#cell());
    while (this.#takes(this.#separator));
    const [first] = cells as [Cell, ...Cell[]];
    this.#endLine();
    if (!first.text.startsWith("#") || isErrorValue(first.text)) return { at, cells };
    // An unquoted comment may contain commas, and end with those of empty cells.
    const isQuoted = this.#text[first.at - 1] === '"';
    const whole = isQuoted ? first.text : this.#text.slice(first.at, this.#at).replace(/[\s,;]+$/, "");
    return { at, cells, comment: { text: whole.slice(1).trim(), at: first.at } };
  }

  #cell(): Cell {
    while (this.#text[this.#at] === " " || (this.#text[this.#at] === "\t" && this.#separator !== "\t")) this.#at++;
    const begin = this.#at;
    const quoted = this.#text[begin] === '"' && this.#hasQuotes ? this.#quoted() : undefined;
    if (quoted !== undefined) return quoted;
    let end = begin;
    for (
      let next = this.#text[end];
      next !== undefined && next !== "\n" && next !== this.#separator;
      next = this.#text[++end]
    );
    this.#at = end;
    return { text: asWritten(this.#text.slice(begin, end).trim()), at: begin };
  }

  /** Reads a quoted cell. If its closing quote does not end the cell, this consumes nothing and returns undefined. */
  #quoted(): Cell | undefined {
    const begin = this.#at + 1;
    let end = this.#text.indexOf('"', begin);
    while (end !== -1 && this.#text[end + 1] === '"') end = this.#text.indexOf('"', end + 2);
    if (end === -1) {
      this.#hasQuotes = false;
      return undefined;
    }
    let after = end + 1;
    while (" \r".includes(this.#text[after] ?? "x")) after++;
    const next = this.#text[after];
    if (next !== undefined && next !== "\n" && next !== this.#separator) return undefined;
    this.#at = after;
    const text = this.#text.slice(begin, end).replaceAll('""', '"');
    return { text: asWritten(text.trim()), at: begin + text.length - text.trimStart().length };
  }

  #takes(character: string): boolean {
    if (character === "" || this.#text[this.#at] !== character) return false;
    this.#at++;
    return true;
  }

  #endLine(): void {
    const end = this.#text.indexOf("\n", this.#at);
    this.#at = end === -1 ? this.#text.length : end + 1;
  }
}

/** Matches the start of a formula, including full-width characters. */
const FORMULA = /^'*[=+\-@\t\r＝＋－＠]/;
const NUMBER = /^[-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?$/;

/** Formats a cell by RFC 4180. Text that looks like a formula gets a leading apostrophe, which marks it as text. */
export function csvCell(text: string): string {
  const shown = FORMULA.test(text) && !NUMBER.test(text) ? `'${text}` : text;
  return /[",;\n\r\t]/.test(shown) ? `"${shown.replaceAll('"', '""')}"` : shown;
}

/** A cell's text without the apostrophe that {@link csvCell} gave it. */
function asWritten(text: string): string {
  return text.startsWith("'") && FORMULA.test(text) ? text.slice(1) : text;
}
