/** Renders a post-mortem's sections for a terminal, and shortens the longest until all fit in a number of lines. */
import { sum } from "../../data/sum.ts";
import { formatCount } from "../../explain/index.ts";
import { fitRows, paragraph, type Paint } from "../output/terminal.ts";

type Row = readonly string[];

export interface Section {
  readonly heading: string;
  readonly columns: readonly string[];
  readonly rows: readonly Row[];
  /** By row: the handler and its lines, or "". */
  readonly sources?: readonly string[];
  /** The rows in groups that are shown or left out together, such as a step and its details. Default: each row. */
  readonly entries?: readonly (readonly Row[])[];
  /** The positions of the entries, the most important first. Default: from the top. */
  readonly ranking?: readonly number[];
  /** Renders the section for a terminal that is this many columns wide, in place of the aligned rows. */
  readonly linesIn?: (columns: number) => string[];
  readonly note?: string | undefined;
}

export interface Style {
  readonly paint: Paint;
  readonly columns: number;
  readonly program: string;
}

/** The lines that a block of text takes, with the blank line that separates it from the next. */
export const heightOf = (block: string): number => block.split("\n").length + 1;

/** A row that has a text only in its last column. */
const belowRow = (row: Row, text: string): Row => [...row.slice(1).map(() => ""), text];

function entriesOf({ entries, rows, sources = [] }: Section): readonly (readonly Row[])[] {
  return entries ?? rows.map((row, index) => (sources[index] ? [row, belowRow(row, `↳ ${sources[index]}`)] : [row]));
}

export function sectionText(section: Section, { paint, columns }: Style, rows = entriesOf(section).flat()): string {
  const { heading, linesIn, note } = section;
  const indented = rows.map(([first, ...rest]) => [`  ${first}`, ...rest]);
  return [
    paint.bold(paint.cyan(heading)),
    ...(linesIn?.(columns) ?? fitRows(indented, columns)),
    ...(note === undefined ? [] : [paint.dim(paragraph(note, columns, "  "))]),
  ].join("\n");
}

/** Leaves out an entry's first details until it fits. A step's last details are its effects, so those remain. */
function abridged(entry: readonly Row[], columns: number, height: number): readonly Row[] {
  const firstDetail = entry.findLastIndex((row) => row.slice(0, -1).some(Boolean)) + 1;
  const head = entry.slice(0, firstDetail);

  let rows = entry;
  for (let start = firstDetail + 1; start <= entry.length && fitRows(rows, columns).length > height; start++) {
    rows = [...head, belowRow(entry[0]!, "…"), ...entry.slice(start)];
  }
  return rows;
}

/** Adds the entries by importance, each in at most half of `height`, and skips those that no longer fit. */
function shortenedText(section: Section, style: Style, height: number): string {
  const entries = [...entriesOf(section)];
  const { ranking = [...entries.keys()] } = section;

  const textWith = (positions: readonly number[]): string => {
    const inOrder = positions.toSorted((a, b) => a - b);
    const rows = inOrder.flatMap((position, index) => {
      const entry = entries[position]!;
      const followsGap = position > (inOrder[index - 1] ?? -1) + 1;
      return followsGap ? [belowRow(entry[0]!, "…"), ...entry] : entry;
    });
    const shown = `${positions.length} of ${formatCount(entries.length)} entries are shown; --verbose prints all.`;
    return sectionText({ ...section, note: [section.note ?? [], shown].flat().join(" ") }, style, rows);
  };

  const kept: number[] = [];
  // An entry takes at least one line.
  for (const position of ranking.slice(0, Math.max(0, height))) {
    entries[position] = abridged(entries[position]!, style.columns, height / 2);
    if (heightOf(textWith([...kept, position])) <= height) kept.push(position);
  }
  return textWith(kept);
}

/** Each section gets an equal share of `height`, and a short one leaves the rest of its share to the longer ones. */
export function sectionTexts(sections: readonly Section[], style: Style, height: number): string[] {
  const texts = sections.map((section) => sectionText(section, style));
  const heights = texts.map(heightOf);
  if (sum(heights) <= height) return texts;

  const shortestFirst = [...texts.keys()].sort((a, b) => heights[a]! - heights[b]!);
  let heightLeft = height;
  for (const [done, index] of shortestFirst.entries()) {
    const share = Math.floor(heightLeft / (sections.length - done));
    if (heights[index]! > share) texts[index] = shortenedText(sections[index]!, style, share);
    heightLeft -= heightOf(texts[index]!);
  }
  return texts;
}
