/** From the lines that ran to the functions around them. Indentation delimits a function, so no parser is needed. */
import type { Excerpt, SourceIndex } from "./wire.ts";

export interface SourcePosition {
  readonly file: SourceIndex["files"][number];
  /** From 1. */
  readonly line: number;
}

/** A longer block is a table of handlers, or a function that builds one. */
const LONGEST = 60;
const CONTEXT = 5;
const FUNCTION = /\bfunction\b|=>|=$|^\s*(?!(?:if|for|while|switch)\b)[\w$"'-]+\s*\((?:.*\).*\{)?$/;
/** The function around such a handler only builds the protocol. */
const PROPERTY = /^\s*[\w$"'-]+: \(.*=>/;
const CLOSING = /^\s*[)\]}]/;
const COMMENT = /^\s*(\/\/|\/?\*)/;

const indentOf = (line: string): number => (line.trim() === "" ? Infinity : line.search(/\S/));

/** In the order in which the functions were first entered. */
export function excerptsOf(positions: readonly SourcePosition[]): Excerpt[] {
  const excerpts: (Excerpt & { marked: number[] })[] = [];
  for (const { file, line } of positions) {
    const known = excerpts.find(
      ({ file: name, start, lines }) => name === file.name && line >= start && line < start + lines.length,
    );
    if (known === undefined) {
      const fileLines = file.text.split(/\r?\n/);
      if (line > fileLines.length) continue;
      const { from, to } = functionAround(fileLines, line - 1);
      const indent = Math.min(...fileLines.slice(from, to).map(indentOf));
      const lines = fileLines.slice(from, to).map((text) => text.slice(indent));
      excerpts.push({ file: file.name, start: from + 1, lines, marked: [line] });
    } else if (!known.marked.includes(line)) known.marked.push(line);
  }
  return excerpts;
}

/** The outermost function that is short enough, with its comment; otherwise a few lines on either side. */
function functionAround(lines: readonly string[], at: number): { from: number; to: number } {
  let found = { from: Math.max(0, at - CONTEXT), to: at + CONTEXT + 1 };
  let indent = Infinity;
  for (let head = at; head >= 0 && indent > 0; head -= 1) {
    const text = lines[head]!;
    if (indentOf(text) >= indent || CLOSING.test(text) || COMMENT.test(text)) continue;
    indent = indentOf(text);
    const to = endOfBlock(lines, head);
    if (to - head > LONGEST) break;
    if (to <= at || !FUNCTION.test(text)) continue;
    found = { from: head, to };
    while (COMMENT.test(lines[found.from - 1] ?? "")) found.from -= 1;
    if (PROPERTY.test(text)) break;
  }
  return found;
}

function endOfBlock(lines: readonly string[], head: number): number {
  const indent = indentOf(lines[head]!);
  const isInside = (text: string) => indentOf(text) > indent || (indentOf(text) === indent && CLOSING.test(text));
  let end = head + 1;
  while (end < lines.length && isInside(lines[end]!)) end += 1;
  while (lines[end - 1]!.trim() === "") end -= 1;
  return end;
}
