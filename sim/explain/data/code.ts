/** The user's code around a story's most important steps, as lines of text. */
import { isOwnFrame, type OwnFrame } from "./source.ts";
import type { DataStep, DataStory } from "./story.ts";

/** The lines before and after a step's. */
const CONTEXT = 2;
const MAX_LINES = 24;
const WIDTH = 116;

interface Row {
  readonly file: string;
  readonly line: number;
  readonly text: string;
  isStep: boolean;
}

/** Depth 0 is the first frame that is not in a shared helper, and 1 is its caller. */
const framesAt = (depth: number, steps: readonly DataStep[]): OwnFrame[] =>
  steps.flatMap(({ stack = [], helpers = 0 }) => stack.filter(isOwnFrame)[helpers + depth] ?? []);

function fileLines(rows: readonly Row[]): string[] {
  const width = String(Math.max(...rows.map(({ line }) => line))).length;
  const indent = Math.min(...rows.map(({ text }) => text.length - text.trimStart().length));
  return rows
    .toSorted((a, b) => a.line - b.line)
    .map(({ line, isStep, text }) => `  ${isStep ? ">" : " "} ${String(line).padStart(width)}  ${text.slice(indent)}`)
    .map((text) => (text.length > WIDTH ? `${text.slice(0, WIDTH - 1)}…` : text));
}

/** `steps` has the most important first. Empty if the run stored no source. */
export function codeLines({ excerpts = [] }: DataStory, steps: readonly DataStep[]): string[] {
  const rows = new Map<string, Row>();
  for (const { excerpt = -1, line: site } of [...framesAt(0, steps), ...framesAt(1, steps)]) {
    const { file = "", firstLine = 0, lines = [] } = excerpts[excerpt] ?? {};
    const around = lines.flatMap((code, at): [string, Row][] => {
      const [line, text] = [
        firstLine + at,
        code
          .replaceAll("\t", "  ")
          .replace(/\p{Cc}/gu, " ")
          .trimEnd(),
      ];
      const isNew = Math.abs(line - site) <= CONTEXT && text !== "" && !rows.has(`${excerpt} ${line}`);
      return isNew ? [[`${excerpt} ${line}`, { file, line, text, isStep: false }]] : [];
    });
    if (rows.size + around.length <= MAX_LINES) for (const [key, row] of around) rows.set(key, row);
    const row = rows.get(`${excerpt} ${site}`);
    if (row !== undefined) row.isStep = true;
  }
  const all = [...rows.values()];
  return [...new Set(all.map(({ file }) => file))].flatMap((file) => [
    `  ${file}`,
    ...fileLines(all.filter((row) => row.file === file)),
  ]);
}
