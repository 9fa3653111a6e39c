/**
 * Prints the user's source code around the most important steps of a failed test of services.
 *
 * - The *story* (`story.ts`) is the list of steps that explain the failure. A *lane* is one request or job in it,
 *   and an "exchange" is a step that sends a request to a server or a file.
 * - An *own frame* is a stack frame in the user's code. A step's `helpers` counts its innermost frames that are in
 *   shared helper functions, which are skipped.
 * - An *excerpt* is a piece of source that the run stored, and a *passage* is a range of its lines.
 *
 * Passages are added in order of importance, each only if it still fits within `MAX_LINES`.
 */
import { shorten } from "../../text/shorten.ts";
import { isOwnFrame, type OwnFrame } from "./source.ts";
import type { DataStep, DataStory } from "./story.ts";

/** How many lines are shown before and after a step's line. */
const CONTEXT = 2;
/** The same, if there is room left once every step has its lines. */
const WIDE_CONTEXT = 5;
const MAX_LINES = 30;
const MAX_SCRIPTS = 2;
/** The most lines between a read and the next step that count as one decision. */
const MAX_DECISION = 8;
/** The most lines of a block that are shown after a read. */
const MAX_BLOCK_LINES = 10;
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

/** Numbered lines of one file, without their common indentation. A step's line is marked with `>`. */
function fileLines(rows: readonly Row[]): string[] {
  const width = String(Math.max(...rows.map(({ line }) => line))).length;
  const indent = Math.min(...rows.map(({ text }) => indentOf(text)));
  return rows
    .toSorted((a, b) => a.line - b.line)
    .map(({ line, isStep, text }) => `  ${isStep ? ">" : " "} ${String(line).padStart(width)}  ${text.slice(indent)}`)
    .map((text) => (text.length > WIDTH ? `${text.slice(0, WIDTH - 1)}…` : text));
}

/** Some lines of one excerpt, and those of them that are on a step's stack. */
interface Passage {
  readonly excerpt: number | undefined;
  readonly from: number;
  readonly to: number;
  readonly sites: readonly number[];
}

const around = (frames: readonly OwnFrame[], context = CONTEXT): Passage[] =>
  frames.map(({ excerpt, line }) => ({ excerpt, from: line - context, to: line + context, sites: [line] }));

/**
 * The lines from a read to the next step of the same request, if both are close together in one function. That is
 * where the program acts on what it read, as in `row = await get(id); if (!row) await insert(id)`.
 */
function decisionAfter(read: DataStep, steps: readonly DataStep[]): Passage[] {
  const next = steps.slice(steps.indexOf(read) + 1).find(({ lane }) => lane === read.lane);
  const [readStack = [], nextStack = []] = [read, next].map((step) => step?.stack?.filter(isOwnFrame).toReversed());

  // From the outermost frame, find where the two stacks diverge.
  const depth = readStack.findIndex(({ line }, index) => line !== nextStack[index]?.line);
  const from = readStack[depth];
  const to = nextStack[depth];
  if (from === undefined || to === undefined) return [];

  const isSameFunction = from.excerpt === to.excerpt && from.name === to.name;
  const isNear = from.line < to.line && to.line - from.line <= MAX_DECISION;
  if (!isSameFunction || !isNear) return [];
  return [{ excerpt: from.excerpt, from: from.line, to: to.line, sites: [from.line, to.line] }];
}

const indentOf = (text: string): number => text.length - text.trimStart().length;

/** The lines from a read to the end of its block, judged by indentation. They show what becomes of the data. */
function restOfBlock({ excerpt, line }: OwnFrame, { excerpts }: DataStory): Passage {
  const { firstLine = line, lines = [] } = excerpts?.[excerpt ?? -1] ?? {};
  const [frameLine = "", ...later] = lines.slice(line - firstLine, line - firstLine + 1 + MAX_BLOCK_LINES);
  const end = later.findIndex((text) => text.trim() !== "" && indentOf(text) < indentOf(frameLine));
  return { excerpt, from: line, to: line + (end < 0 ? later.length : end), sites: [line] };
}

/** An `fsync` that has no special `role` in the story. */
const isSync = (step: DataStep): boolean =>
  step.type === "exchange" && step.protocol === "file" && step.text.startsWith("fsync ") && !step.role;

/** The passages to show, the most informative first. A sync is usually routine, so it comes late. */
function passagesOf(story: DataStory, steps: readonly DataStep[]): Passage[] {
  const main = steps.filter((step) => !isSync(step));
  const reads = main.filter((step) => step.type === "exchange" && step.access?.verb === "read");
  const decisions = reads.flatMap((read) => decisionAfter(read, story.steps));
  return [
    ...decisions.slice(0, 1),
    ...around(framesAt(0, main)),
    ...decisions.slice(1),
    ...framesAt(0, reads).map((frame) => restOfBlock(frame, story)),
    ...around([...framesAt(0, steps.filter(isSync)), ...framesAt(1, main)]),
    ...around(framesAt(0, main), WIDE_CONTEXT),
  ];
}

const printable = (code: string): string =>
  code
    .replaceAll("\t", "  ")
    .replace(/\p{Cc}/gu, " ")
    .trimEnd();

/** The steps' Lua scripts, as they were sent to the server. */
function scriptLines(steps: readonly DataStep[]): string[] {
  const scripts = steps.flatMap((step) => (step.type === "exchange" && step.script?.trim() ? step : []));
  const distinct = scripts.filter(({ script }, index) => scripts.findIndex((step) => step.script === script) === index);
  return distinct.slice(0, MAX_SCRIPTS).flatMap(({ script = "", text: command }) => {
    const rows = script
      .split("\n")
      .map((code, index) => ({ file: "", line: index + 1, text: printable(code), isStep: false }));
    const title = `  the Lua script of ${printable(shorten(command, 60))}`;
    return [title, ...fileLines(rows.filter(({ text }) => text !== "").slice(0, MAX_LINES))];
  });
}

/** The entry point: the code to print. `steps` has the most important first. Empty if the run stored no source. */
export function codeLines(story: DataStory, steps: readonly DataStep[]): string[] {
  const rows = new Map<string, Row>();
  for (const { excerpt = -1, from, to, sites } of passagesOf(story, steps)) {
    const { file = "", firstLine = 0, lines = [] } = story.excerpts?.[excerpt] ?? {};
    const added = lines.flatMap((code, index): [string, Row][] => {
      const line = firstLine + index;
      const text = printable(code);
      const key = `${excerpt} ${line}`;
      const isInPassage = from <= line && line <= to;
      if (!isInPassage || text === "" || rows.has(key)) return [];
      return [[key, { file, line, text, isStep: false }]];
    });

    if (rows.size + added.length <= MAX_LINES) for (const [key, row] of added) rows.set(key, row);
    for (const row of sites.flatMap((site) => rows.get(`${excerpt} ${site}`) ?? [])) row.isStep = true;
  }

  const chosen = [...rows.values()];
  const files = [...new Set(chosen.map(({ file }) => file))].flatMap((file) => [
    `  ${file}`,
    ...fileLines(chosen.filter((row) => row.file === file)),
  ]);
  return [...files, ...scriptLines(steps)];
}
