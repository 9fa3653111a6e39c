/**
 * A service's failure as lines of text: a sentence on the cause, the interleaved steps, and the usual fix. Each
 * request is a lane with a letter, and the gutter before a step shows its lane: `A ·` or `· B`.
 *
 * The input is a story (`story.ts`). Its `pattern` is the known kind of bug that it matches, if any. Each step has a
 * weight, which decides whether it is shown. `ESSENTIAL` steps have priority, and a `ROUTINE` step is shown only if its
 * lane would otherwise be empty. A step's `frames` are the lines of the user's code that were on its stack.
 */
import { leadingWords, shortenAmong } from "../../text/shorten.ts";
import { formatInstant } from "../../text/times.ts";
import { codeLines } from "./code.ts";
import { experimentOf, fixOf, leadOf } from "./headline.ts";
import { ESSENTIAL, heaviest, ROUTINE, type DataStep, type DataStory } from "./story.ts";
import { framesText, laneLetter, laneText, readerOf, seenText, stepParts } from "./words.ts";

/** The width in columns. It does not follow the terminal's, because a database statement needs the room. */
const WIDTH = 116;
/** A step's action is never shortened to fewer columns than this. */
const MIN_ACTION = 72;
/** The length that a report aims for. If no pattern names the bug, the reader needs more of the steps. */
const LINES = { named: 10, unnamed: 18 };
const MAX_ESSENTIAL = 14;

/** Why a step has no line of the user's code. */
export const NO_LINE = {
  library: "only library code was on the stack",
  noDebugInfo: "the program has no line information, so build it with `-g` or `debug = true`",
  unreadable: "the runtime reported no stack",
  diverged: "the rerun was different",
} as const;

/** A note on why steps have no line of the user's code. Empty if there is nothing to explain. */
function missingLines(steps: readonly DataStep[]): string[] {
  const isWaiting = steps.some((step) => step.type === "stuck" && step.sinceNs !== undefined);
  if (isWaiting && steps.every(({ frames }) => frames.length === 0)) {
    return [
      "No stack has a line of your code. A request has no thread in an event loop, or before it is accepted; " +
        "and C and Rust need `-g`.",
    ];
  }

  const withoutLine = steps.filter(({ mark, noLine }) => mark && noLine);
  const areLibraryResponses = withoutLine.every(({ type, noLine }) => type === "response" && noLine === "library");
  if (withoutLine.length > 0 && areLibraryResponses) {
    return ["A response has no line if a library sends it after the handler has returned."];
  }

  const reasons = withoutLine.flatMap(({ mark, noLine }) =>
    mark && noLine ? `on ${mark.node}, ${NO_LINE[noLine]}` : [],
  );
  return reasons.length === 0 ? [] : wrapped(`Steps without a line: ${[...new Set(reasons)].join("; ")}.`);
}

function wrapped(text: string): string[] {
  const line = leadingWords(text, WIDTH);
  return line.length >= text.length ? [text] : [line, ...wrapped(text.slice(line.length).trimStart())];
}

export const legendOf = ({ lanes }: DataStory): string[] =>
  lanes.map((lane, index) => `${laneLetter(index)}: ${laneText(lane)}`);

/** Whether requests of one protocol, such as SQL, go to several servers. Each step must then name its server. */
export function hasReplicas({ steps }: DataStory): boolean {
  const exchanges = steps.filter((step) => step.type === "exchange");
  return exchanges.some((a) => exchanges.some((b) => a.protocol === b.protocol && a.server !== b.server));
}

/** `A ·` or `· B` for a step in a lane, and `!` for a fault, a change of leader or an error. */
export function gutterOf(step: DataStep, { lanes }: DataStory): string {
  const width = 2 * lanes.length - 1;
  if (step.type === "fault" || step.type === "leader" || step.type === "error") return "!".padEnd(width);
  return lanes.map((_, index) => (index === step.lane ? laneLetter(index) : "·")).join(" ");
}

export function actionOf(step: DataStep, story: DataStory): readonly [action: string, outcome: string] {
  const [action, outcome] = stepParts(step, hasReplicas(story), story.steps);
  return [readerOf(step) + action, outcome];
}

/** A line for each step: its time, gutter, action, outcome and frames. A read gets another for the write that it saw. */
function rowsOf(story: DataStory, steps: readonly DataStep[]): string[] {
  const times = steps.map(({ timeNs }) => formatInstant(timeNs));
  const timeWidth = Math.max(...times.map(({ length }) => length));
  const actions = steps.map((step) => actionOf(step, story)[0]);

  return steps.flatMap((step, index) => {
    const start = `  ${times[index]?.padStart(timeWidth)}  ${gutterOf(step, story)}  `;
    const [action, outcome] = actionOf(step, story);
    const frames = framesText(step);
    const end = `${outcome && ` ${outcome}`}${frames && `  [${frames}]`}`;
    const room = step.type === "fault" ? 2 * WIDTH : Math.max(MIN_ACTION, WIDTH - start.length - end.length);
    const seen = seenText(step, steps);
    return [
      start + shortenAmong(action, actions, room) + end,
      ...(seen === "" ? [] : [`${" ".repeat(start.length)}↳ ${seen}`]),
    ];
  });
}

/** The lines above the steps, the steps that fit, and the lines below them. */
function partsOf(story: DataStory): { head: string[]; steps: DataStep[]; tail: string[] } {
  const fix = fixOf(story);
  const head = leadOf(story).flatMap(wrapped);
  const tail = [
    wrapped(experimentOf(story) ?? "").filter(Boolean),
    fix === undefined ? [] : `Usual fix: ${fix}`,
  ].flat();

  // Essential steps are kept even if they exceed the room.
  const targetLines = story.pattern === undefined ? LINES.unnamed : LINES.named;
  const headLines = story.job ? 2 : head.length;
  // One line is for the legend.
  const room = targetLines - headLines - 1 - tail.length;
  const essentialCount = story.steps.filter(({ weight }) => weight >= ESSENTIAL).length;
  const stepCount = Math.max(room, Math.min(essentialCount, MAX_ESSENTIAL));
  const kept = heaviest(story.steps, stepCount).filter(({ weight }) => weight > ROUTINE);

  // Each lane of the legend needs a step.
  const stepsOfEmptyLanes = story.lanes.flatMap((_, index) => {
    const laneSteps = story.steps.filter(({ lane }) => lane === index);
    return laneSteps.some((step) => kept.includes(step)) ? [] : heaviest(laneSteps, 1);
  });
  return { head, steps: story.steps.filter((step) => kept.includes(step) || stepsOfEmptyLanes.includes(step)), tail };
}

/** The source lines of the steps that `storyLines` shows. With a pattern, only those of the essential steps. */
export function storyCode(story: DataStory | undefined): string[] {
  if (story === undefined) return [];
  const steps = partsOf(story).steps.filter(({ lane, type }) => lane !== undefined || /^(error|stuck)$/.test(type));
  const ranked = steps.toSorted((a, b) => b.weight - a.weight);
  return codeLines(story, story.pattern === undefined ? ranked : ranked.filter(({ weight }) => weight >= ESSENTIAL));
}

/** The entry point: the cause, the legend of lanes, the steps, and the fix. */
export function storyLines(story: DataStory): string[] {
  const { head, steps, tail } = partsOf(story);
  const lanes = legendOf(story);
  const legend = (lanes.join("   ").length < WIDTH ? [lanes.join("   ")] : lanes).map((line) => `  ${line}`);
  // Control characters are replaced by spaces.
  return [...head, ...legend, ...rowsOf(story, steps), ...missingLines(steps), ...tail].map((line) =>
    line.replace(/\p{Cc}/gu, " "),
  );
}
