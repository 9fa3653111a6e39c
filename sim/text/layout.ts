/** Wraps text and aligns rows. */
import width from "./width.ts";

/** Rows with their columns aligned; the last column is left as it is. */
export function alignRows(rows: readonly (readonly string[])[], gap = 2): string[] {
  const widths: number[] = [];
  for (const row of rows) row.forEach((cell, column) => (widths[column] = Math.max(widths[column] ?? 0, width(cell))));
  return rows.map((row) =>
    row
      .map((cell, column) =>
        column === row.length - 1 ? cell : cell + " ".repeat((widths[column] ?? 0) - width(cell) + gap),
      )
      .join("")
      .trimEnd(),
  );
}

/** A text that fits `columns`, indentation included. `first` precedes its first line, and `rest` every other. */
export function paragraph(text: string, columns: number, first = "", rest = " ".repeat(width(first))): string {
  const lines = text.split("\n").map((line) => wrap(line, columns - Math.max(width(first), width(rest)), rest));
  return `${first}${lines.join(`\n${rest}`)}`;
}

/** The narrowest last column that is worth wrapping. With less room, it moves below its row. */
const NARROWEST = 24;

/** Aligned rows that fit `columns`: each row's last cell wraps within its column. Rows have equally many cells. */
export function fitRows(rows: readonly (readonly string[])[], columns: number): string[] {
  // The padded text before each last cell. A placeholder keeps `alignRows` from trimming the padding.
  const starts = alignRows(rows.map((row) => [...row.slice(0, -1), "|"])).map((line) => line.slice(0, -1));
  return rows.flatMap((row, index) => {
    const start = starts[index] ?? "";
    const last = row.at(-1) ?? "";
    if (width(start + last) <= columns) return [`${start}${last}`.trimEnd()];
    // The lines of an item start after its bullet.
    if (last.startsWith("· ") && columns - width(start) >= NARROWEST) {
      return paragraph(last.slice(2), columns, `${start}· `).split("\n");
    }
    if (columns - width(start) >= NARROWEST) return paragraph(last, columns, start).split("\n");
    return [start.trimEnd(), ...paragraph(last, columns, "      ").split("\n")].filter((line) => line.trim() !== "");
  });
}

/** A text broken at spaces into lines of at most `columns`, with `indent` before each but the first. */
export function wrap(text: string, columns: number, indent = ""): string {
  const lines: string[] = [];
  let line = "";
  for (const word of text.split(" ")) {
    const longer = line === "" ? word : `${line} ${word}`;
    if (width(longer) <= columns || line === "") line = longer;
    else {
      lines.push(line);
      line = word;
    }
  }
  return [...lines, line].join(`\n${indent}`);
}
