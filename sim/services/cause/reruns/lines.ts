/** Finds the user's lines behind the steps of real programs, in a rerun that takes a stack at each step's mark. */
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

/** A rerun looks this often whether it has seen enough. */
const SLICE = 50;

const keyOf = ({ node, boot, index }: MarkId): string => `${node} ${boot} ${index}`;

const contentOf = ({ node, kind, path, to, peer, text }: Mark): string =>
  JSON.stringify([node, kind, path, to, peer, text]);

const linesOf = (stack: Stack | undefined): string[] =>
  (stack?.frames ?? []).flatMap(({ file, line, isOwn }) => (isOwn ? `${file}:${line}` : [])).slice(0, MAX_FRAMES);

interface Capture {
  readonly marks: Map<string, Mark>;
  readonly stacks: Map<string, Stack>;
}

function capture(original: Run, wishes: MarkTracer, isDone: (seen: Capture) => boolean): Capture {
  const seen: Capture = { marks: new Map(), stacks: new Map() };
  const tracer: CodeTracer = {
    ...wishes,
    onOutput() {},
    onMark: (mark) => void seen.marks.set(keyOf(mark), mark),
    onStack: (mark, stack) => void seen.stacks.set(keyOf(mark), stack),
  };
  rerun(original.scenario, { tracer, programs: EXPLAINING }, (run) => {
    while (!isDone(seen) && run.events <= 2 * original.events && run.advance(SLICE));
  });
  return seen;
}

/** The hook may change the run, so a step gets its stack only if all operations with the same content have one line. */
function hookedStack(mark: Mark, exact: Capture, hooked: Capture): Stack | undefined {
  const alike = ({ marks }: Capture): Mark[] => [...marks.values()].filter((one) => contentOf(one) === contentOf(mark));
  const stacks = alike(hooked).map((one) => hooked.stacks.get(keyOf(one)));
  const lines = new Set(stacks.map((stack) => linesOf(stack)[0]));
  return lines.size === 1 && !lines.has(undefined) ? stacks[alike(exact).indexOf(mark)] : undefined;
}

/** The stack of each step that has a mark and no line yet. */
function stacksOf({ steps }: DataStory, original: Run): Map<DataStep, Stack | "diverged" | undefined> {
  const marked = steps.flatMap((step) => (step.mark && step.frames.length === 0 ? { step, mark: step.mark } : []));
  const wanted = marked.map(({ mark }) => mark);
  if (wanted.length === 0) return new Map();
  const stacksWanted = (node: string, boot: number): MarkId[] =>
    wanted.filter((mark) => mark.node === node && mark.boot === boot);
  const exact = capture(original, { stacksWanted }, ({ marks }) => wanted.every((mark) => marks.has(keyOf(mark))));
  const ofNode = wanted.filter((mark) => exact.stacks.get(keyOf(mark))?.runtime === "node");
  const hooksNode = (node: string): boolean => ofNode.some((mark) => mark.node === node);
  const hooked = ofNode.length === 0 ? undefined : capture(original, { hooksNode }, () => false);
  const stackAt = (mark: MarkId): Stack | "diverged" | undefined => {
    const again = exact.marks.get(keyOf(mark));
    if (again?.thread !== mark.thread || again.call !== mark.call || again.atNs !== mark.atNs) return "diverged";
    return (hooked && hookedStack(again, exact, hooked)) ?? exact.stacks.get(keyOf(again));
  };
  return new Map(marked.map(({ step, mark }) => [step, stackAt(mark)]));
}

function located(step: DataStep, stack: Stack | "diverged" | undefined): DataStep {
  if (stack === "diverged") return { ...step, noLine: stack };
  const frames = linesOf(stack);
  return frames.length > 0 ? { ...step, frames } : { ...step, noLine: stack?.noLine ?? "unreadable" };
}

/** The innermost lines that another kind of operation shares, on behalf of another caller, are in a helper. */
function withHelpers(step: DataStep, steps: readonly DataStep[]): DataStep {
  const kindOf = (one: DataStep): string | undefined =>
    (one.type === "exchange" || one.type === "missing") && one.mark ? one.text.split(" ", 1)[0] : undefined;
  if (kindOf(step) === undefined) return step;
  const shared = steps
    .filter((other) => "access" in other && kindOf(other) !== undefined && kindOf(other) !== kindOf(step))
    .map(({ frames }) => step.frames.findIndex((frame, at) => at < frames.length && frame !== frames[at]));
  return { ...step, helpers: Math.max(0, ...shared) };
}

type SourceOf = (file: string) => readonly string[] | undefined;

function framesAt(places: readonly string[], sourceOf: SourceOf): StackFrame[] {
  return places.flatMap((place) => {
    const [, file, line] = /^(.+?):(\d+)(:\d+)?$/.exec(place) ?? [];
    return file === undefined ? [] : { file, line: Number(line), name: "", isOwn: true, source: sourceOf(file) };
  });
}

/** Also stores each step's stack and the source around it, and the same for the assertion, whose stack is given. */
export function withLines(given: DataStory, original: Run, assertionStack = ""): DataStory {
  const { story, stacks: ofThreads } = withStuckThreads(given, original);
  const { deployment, protocol } = original.scenario;
  const stacks = new Map([...stacksOf(story, original), ...ofThreads]);
  const takenAt = (step: DataStep): readonly StackFrame[] | undefined => {
    const stack = stacks.get(step);
    return stack === "diverged" ? undefined : stack?.frames;
  };
  const bundled: SourceOf = (file) => deployment && loaderOf(protocol)?.sourceOf(deployment, file);
  // A log line can name any file, so a real program's traceback gets only the files that were on its stacks.
  const sourcesFor = (step: DataStep): SourceOf => {
    if (step.type !== "error" || !realInstances(deployment).includes(step.node)) return bundled;
    const seen = story.steps.flatMap((one) => (one.mark?.node === step.node && takenAt(one)) || []);
    return (file) => seen.find((frame) => frame.isOwn && frame.file === file)?.source;
  };
  const frames = story.steps.map((step) => takenAt(step) ?? framesAt(step.frames, sourcesFor(step)));
  const places = placesIn(assertionStack).filter((place) => !place.includes("node_modules/"));
  const asserted = framesAt([...new Set(places)], typeof deployment?.test === "string" ? bundled : () => undefined);
  const excerpts = new Excerpts([...frames, asserted]);
  const steps = story.steps
    .map((step) => (stacks.has(step) ? located(step, stacks.get(step)) : step))
    .map((step, at, all) => ({ ...withHelpers(step, all), stack: excerpts.stackOf(frames[at] ?? []) }));
  // A runtime's own threads wait all the time.
  const kept = steps.filter(({ type, noLine }) => type !== "wait" || noLine !== "library");
  const whole = withTrueLanes({ ...story, steps: kept, assertion: excerpts.stackOf(asserted), excerpts: excerpts.all });
  return kept.length < steps.length ? withoutEmptyLanes(whole) : whole;
}
