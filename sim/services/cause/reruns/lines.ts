/**
 * Adds the user's source lines to the steps of a failure's explanation (its story). A mark identifies one operation of
 * a real program. The original run has no stack traces, so a rerun captures one at each step's mark.
 *
 * A mark is found again by its node, boot and index. If the rerun has another system call there, or none, the step is
 * "diverged" and gets no line. A frame with `isOwn` is in the user's code, and not in a library.
 */
import { rerun, type Run } from "../../../run/run.ts";
import type { CodeTracer } from "../../../runtime/process.ts";
import { withoutEmptyLanes, withTrueLanes } from "../data/roots.ts";
import type { DataStep, DataStory } from "../../../explain/data/story.ts";
import type { Mark, MarkId, MarkTracer, Stack, StackFrame } from "../../../runtime/marks.ts";
import { loaderOf, realInstances } from "../../../scenario/services/config.ts";
import { placesIn } from "../../verdict/error-summary.ts";
import { Excerpts, MAX_FRAMES } from "./excerpts.ts";
import { EXPLAINING } from "../../../run/snapshots.ts";
import { withStuckThreads } from "./stuck-threads.ts";
import { OBSERVERS } from "../../../observe/index.ts";

/** A rerun checks after this many events whether it can stop. */
const EVENTS_PER_CHECK = 50;

const keyOf = ({ node, boot, index }: MarkId): string => `${node} ${boot} ${index}`;

const contentOf = ({ node, kind, path, to, peer, text }: Mark): string =>
  JSON.stringify([node, kind, path, to, peer, text]);

const linesOf = (stack: Stack | undefined): string[] =>
  (stack?.frames ?? []).flatMap(({ file, line, isOwn }) => (isOwn ? `${file}:${line}` : [])).slice(0, MAX_FRAMES);

interface Capture {
  readonly marks: Map<string, Mark>;
  readonly stacks: Map<string, Stack>;
}

/** Reruns the scenario and collects marks and stacks, until `isDone` or twice the original number of events. */
function capture(original: Run, tracerOptions: MarkTracer, isDone: (seen: Capture) => boolean): Capture {
  const seen: Capture = { marks: new Map(), stacks: new Map() };
  const tracer: CodeTracer = {
    ...tracerOptions,
    onOutput() {},
    onMark(mark) {
      seen.marks.set(keyOf(mark), mark);
    },
    onStack(mark, stack) {
      seen.stacks.set(keyOf(mark), stack);
    },
  };
  rerun(original.scenario, OBSERVERS, { tracer, programs: EXPLAINING }, (run) => {
    while (!isDone(seen) && run.events <= 2 * original.events) if (!run.advance(EVENTS_PER_CHECK)) break;
  });
  return seen;
}

/**
 * The stack of a Node.js program's mark. `exact` is the rerun that repeats the original. `hooked` is a second rerun
 * with a hook that follows asynchronous calls, and may differ from it. So the mark is looked up there by its content,
 * and the stack is used only if all operations with that content come from one line.
 */
function hookedStack(mark: Mark, exact: Capture, hooked: Capture): Stack | undefined {
  const withSameContent = ({ marks }: Capture): Mark[] =>
    [...marks.values()].filter((other) => contentOf(other) === contentOf(mark));
  const stacks = withSameContent(hooked).map((other) => hooked.stacks.get(keyOf(other)));
  const lines = new Set(stacks.map((stack) => linesOf(stack)[0]));
  return lines.size === 1 && !lines.has(undefined) ? stacks[withSameContent(exact).indexOf(mark)] : undefined;
}

/** The stack of each step that has a mark and no line yet. */
function stacksOf({ steps }: DataStory, original: Run): Map<DataStep, Stack | "diverged" | undefined> {
  const marked = steps.flatMap((step) => (step.mark && step.frames.length === 0 ? { step, mark: step.mark } : []));
  const wanted = marked.map(({ mark }) => mark);
  if (wanted.length === 0) return new Map();

  const stacksWanted = (node: string, boot: number): MarkId[] =>
    wanted.filter((mark) => mark.node === node && mark.boot === boot);
  const exact = capture(original, { stacksWanted }, ({ marks }) => wanted.every((mark) => marks.has(keyOf(mark))));

  const nodeJsMarks = wanted.filter((mark) => exact.stacks.get(keyOf(mark))?.runtime === "node");
  const hooksNode = (node: string): boolean => nodeJsMarks.some((mark) => mark.node === node);
  const hooked = nodeJsMarks.length === 0 ? undefined : capture(original, { hooksNode }, () => false);

  const stackAt = (mark: MarkId): Stack | "diverged" | undefined => {
    const rerunMark = exact.marks.get(keyOf(mark));
    const isSameCall =
      rerunMark?.thread === mark.thread && rerunMark.call === mark.call && rerunMark.atNs === mark.atNs;
    if (!isSameCall) return "diverged";
    return (hooked && hookedStack(rerunMark, exact, hooked)) ?? exact.stacks.get(keyOf(rerunMark));
  };
  return new Map(marked.map(({ step, mark }) => [step, stackAt(mark)]));
}

/** Gives a step its source lines, or the reason why it has none. */
function located(step: DataStep, stack: Stack | "diverged" | undefined): DataStep {
  if (stack === "diverged") return { ...step, noLine: stack };
  const frames = linesOf(stack);
  return frames.length > 0 ? { ...step, frames } : { ...step, noLine: stack?.noLine ?? "unreadable" };
}

/**
 * Counts the innermost frames that a step shares with other kinds of operation: these are helper functions. If a SELECT
 * has the frames `db.py:10, app.py:5` and an UPDATE has `db.py:10, app.py:9`, each has one.
 */
function withHelpers(step: DataStep, steps: readonly DataStep[]): DataStep {
  // The first word of a real program's operation, such as its SQL verb.
  const kindOf = (other: DataStep): string | undefined => {
    const isOperation = other.type === "exchange" || other.type === "missing";
    return isOperation && other.mark ? other.text.split(" ", 1)[0] : undefined;
  };
  if (kindOf(step) === undefined) return step;

  const shared = steps
    .filter((other) => "access" in other && kindOf(other) !== undefined && kindOf(other) !== kindOf(step))
    .map(({ frames }) => step.frames.findIndex((frame, index) => index < frames.length && frame !== frames[index]));
  return { ...step, helpers: Math.max(0, ...shared) };
}

type SourceOf = (file: string) => readonly string[] | undefined;

/** Parses locations of the form `file:line` or `file:line:column`. */
function framesAt(places: readonly string[], sourceOf: SourceOf): StackFrame[] {
  return places.flatMap((place) => {
    const [, file, line] = /^(.+?):(\d+)(:\d+)?$/.exec(place) ?? [];
    return file === undefined ? [] : { file, line: Number(line), name: "", isOwn: true, source: sourceOf(file) };
  });
}

/** Adds source lines, stacks and source excerpts to the steps, and to the assertion that threw `assertionStack`. */
export function withLines(given: DataStory, original: Run, assertionStack = ""): DataStory {
  const { story, stacks: ofThreads } = withStuckThreads(given, original);
  const { deployment, protocol } = original.scenario;
  const stacks = new Map([...stacksOf(story, original), ...ofThreads]);

  const capturedFrames = (step: DataStep): readonly StackFrame[] | undefined => {
    const stack = stacks.get(step);
    return stack === "diverged" ? undefined : stack?.frames;
  };
  const bundledSource: SourceOf = (file) => deployment && loaderOf(protocol)?.sourceOf(deployment, file);
  // A log line can name any file, so a real program's traceback gets only the files that were on its stacks.
  const sourcesFor = (step: DataStep): SourceOf => {
    if (step.type !== "error" || !realInstances(deployment).includes(step.node)) return bundledSource;
    const seen = story.steps.flatMap((other) => (other.mark?.node === step.node ? (capturedFrames(other) ?? []) : []));
    return (file) => seen.find((frame) => frame.isOwn && frame.file === file)?.source;
  };

  const frames = story.steps.map((step) => capturedFrames(step) ?? framesAt(step.frames, sourcesFor(step)));
  const places = placesIn(assertionStack).filter((place) => !place.includes("node_modules/"));
  const asserted = framesAt(
    [...new Set(places)],
    typeof deployment?.test === "string" ? bundledSource : () => undefined,
  );
  const excerpts = new Excerpts([...frames, asserted]);

  const steps = story.steps
    .map((step) => (stacks.has(step) ? located(step, stacks.get(step)) : step))
    .map((step, index, locatedSteps) => ({
      ...withHelpers(step, locatedSteps),
      stack: excerpts.stackOf(frames[index] ?? []),
    }));

  // Drop waits without user code: a runtime's own threads wait all the time.
  const kept = steps.filter(({ type, noLine }) => type !== "wait" || noLine !== "library");
  const complete = withTrueLanes({
    ...story,
    steps: kept,
    assertion: excerpts.stackOf(asserted),
    excerpts: excerpts.list,
  });
  return kept.length < steps.length ? withoutEmptyLanes(complete) : complete;
}
