/**
 * Turns the source lines that a step executed into excerpts of the functions around them. Indentation delimits a
 * function, so no parser is needed.
 */
import type { Excerpt, SourceIndex } from "./wire.ts";

export interface SourcePosition {
  readonly file: SourceIndex["files"][number];
  /** From 1. */
  readonly line: number;
}

/** A longer block is a table of handlers, or a function that builds one. */
const LONGEST = 60;
const CONTEXT = 5;
/** The first line of a function: `function`, an arrow, an assignment that continues below, or a method. */
const FUNCTION = /\bfunction\b|=>|=$|^\s*(?!(?:if|for|while|switch)\b)[\w$"'-]+\s*\((?:.*\).*\{)?$/;
/**
 * A handler written as a property, `name: (…) =>`. The search stops there: the function around it only builds the
 * protocol.
 */
const PROPERTY = /^\s*[\w$"'-]+: \(.*=>/;
const CLOSING = /^\s*[)\]}]/;
const COMMENT = /^\s*(\/\/|\/?\*)/;

const indentOf = (line: string): number => (line.trim() === "" ? Infinity : line.search(/\S/));

/** An excerpt for each function that has one of the positions, in the order in which they were first entered. */
export function excerptsOf(positions: readonly SourcePosition[]): Excerpt[] {
  const excerpts: (Excerpt & { marked: number[] })[] = [];
  for (const { file, line } of positions) {
    const containsLine = ({ start, lines }: Excerpt): boolean => line >= start && line < start + lines.length;
    const known = excerpts.find((excerpt) => excerpt.file === file.name && containsLine(excerpt));
    if (known !== undefined) {
      if (!known.marked.includes(line)) known.marked.push(line);
      continue;
    }

    const fileLines = file.text.split(/\r?\n/);
    if (line > fileLines.length) continue;
    const { from, to } = functionAround(fileLines, line - 1);
    const indented = fileLines.slice(from, to);
    const indent = Math.min(...indented.map(indentOf));
    const lines = indented.map((text) => text.slice(indent));
    excerpts.push({ file: file.name, start: from + 1, lines, marked: [line] });
  }
  return excerpts;
}

/** The outermost function that is short enough, with its comment; otherwise a few lines on either side. */
function functionAround(lines: readonly string[], at: number): { from: number; to: number } {
  let found = { from: Math.max(0, at - CONTEXT), to: at + CONTEXT + 1 };
  let indent = Infinity;

  // Walks upwards through the first lines of the enclosing blocks. Each is indented less than the one before.
  for (let head = at; head >= 0 && indent > 0; head -= 1) {
    const text = lines[head]!;
    const opensOuterBlock = indentOf(text) < indent && !CLOSING.test(text) && !COMMENT.test(text);
    if (!opensOuterBlock) continue;
    indent = indentOf(text);

    const to = endOfBlock(lines, head);
    if (to - head > LONGEST) break;
    const isEnclosingFunction = to > at && FUNCTION.test(text);
    if (!isEnclosingFunction) continue;

    found = { from: head, to };
    while (COMMENT.test(lines[found.from - 1] ?? "")) found.from -= 1;
    if (PROPERTY.test(text)) break;
  }
  return found;
}

/** The index after the last line of the block that begins at `head`, without trailing blank lines. */
function endOfBlock(lines: readonly string[], head: number): number {
  const indent = indentOf(lines[head]!);
  const isInside = (text: string) => indentOf(text) > indent || (indentOf(text) === indent && CLOSING.test(text));
  let end = head + 1;
  while (end < lines.length && isInside(lines[end]!)) end += 1;
  while (lines[end - 1]!.trim() === "") end -= 1;
  return end;
}
