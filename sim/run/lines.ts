/** Finds the user's lines behind the steps of real programs, in a rerun that takes a stack at each step's mark. */
import type { DataStep, DataStory } from "../explain/data/story.ts";
import type { Mark, MarkId, MarkTracer, Stack } from "../runtime/marks.ts";
import type { Laboratory } from "./experiments.ts";

/** A rerun looks this often whether it has seen enough. */
const SLICE = 50;
const MAX_FRAMES = 8;

const keyOf = ({ node, boot, index }: MarkId): string => `${node} ${boot} ${index}`;

const contentOf = ({ node, kind, path, to, peer, text }: Mark): string =>
  JSON.stringify([node, kind, path, to, peer, text]);

const linesOf = (stack: Stack | undefined): string[] =>
  (stack?.frames ?? []).flatMap(({ file, line, isOwn }) => (isOwn ? `${file}:${line}` : [])).slice(0, MAX_FRAMES);

interface Capture {
  readonly marks: Map<string, Mark>;
  readonly stacks: Map<string, Stack>;
}

function capture(laboratory: Laboratory, wishes: MarkTracer, isDone: (seen: Capture) => boolean): Capture {
  const seen: Capture = { marks: new Map(), stacks: new Map() };
  const { scenario, events } = laboratory.original;
  const run = laboratory.start(scenario, {
    ...wishes,
    onOutput() {},
    onMark: (mark) => void seen.marks.set(keyOf(mark), mark),
    onStack: (mark, stack) => void seen.stacks.set(keyOf(mark), stack),
  });
  while (!isDone(seen) && run.events <= 2 * events && run.advance(SLICE));
  run.finish();
  return seen;
}

/** The hook may change the run, so a step gets its stack only if all operations with the same content have one line. */
function hookedStack(mark: Mark, exact: Capture, hooked: Capture): Stack | undefined {
  const alike = ({ marks }: Capture): Mark[] => [...marks.values()].filter((one) => contentOf(one) === contentOf(mark));
  const stacks = alike(hooked).map((one) => hooked.stacks.get(keyOf(one)));
  const lines = new Set(stacks.map((stack) => linesOf(stack)[0]));
  return lines.size === 1 && !lines.has(undefined) ? stacks[alike(exact).indexOf(mark)] : undefined;
}

export function withLines(story: DataStory, laboratory: Laboratory): DataStory {
  const wanted = story.steps.flatMap(({ mark, frames }) => (mark !== undefined && frames.length === 0 ? mark : []));
  if (wanted.length === 0) return story;
  const stacksWanted = (node: string, boot: number): number[] =>
    wanted.filter((mark) => mark.node === node && mark.boot === boot).map(({ index }) => index);
  const exact = capture(laboratory, { stacksWanted }, ({ marks }) => wanted.every((mark) => marks.has(keyOf(mark))));
  const ofNode = wanted.filter((mark) => exact.stacks.get(keyOf(mark))?.runtime === "node");
  const hooksNode = (node: string): boolean => ofNode.some((mark) => mark.node === node);
  const hooked = ofNode.length === 0 ? undefined : capture(laboratory, { hooksNode }, () => false);
  const located = (step: DataStep): DataStep => {
    if (step.mark === undefined || step.frames.length > 0) return step;
    const [{ thread, call, atNs }, again] = [step.mark, exact.marks.get(keyOf(step.mark))];
    if (again?.thread !== thread || again.call !== call || again.atNs !== atNs) return { ...step, noLine: "diverged" };
    const stack = (hooked && hookedStack(again, exact, hooked)) ?? exact.stacks.get(keyOf(again));
    const frames = linesOf(stack);
    return frames.length > 0 ? { ...step, frames } : { ...step, noLine: stack?.noLine ?? "unreadable" };
  };
  return { ...story, steps: story.steps.map(located) };
}
