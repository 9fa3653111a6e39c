/**
 * Finds where the threads of a hanging service are waiting. A rerun takes all their stacks twice: while the process is
 * idle, and at the failure. Threads that are in the same place both times are ignored. A thread that serves a stuck
 * request is shown with that request. The others are grouped by their place.
 *
 * A place is a thread's stack in the user's code (the frames with `isOwn`). The result goes into the story, the diagram
 * that explains the failure. That has a lane (a column) for each request, and a `stuck` step for each that hangs.
 */
import { groupBy } from "../../../data/group-by.ts";
import { ESSENTIAL, type DataStep, type DataStory } from "../../../explain/data/story.ts";
import { rerun, type Run } from "../../../run/run.ts";
import type { ThreadFrames } from "../../../runtime/marks.ts";
import type { CodeTracer } from "../../../runtime/process.ts";
import { EXPLAINING } from "../../../run/snapshots.ts";
import { OBSERVERS } from "../../../observe/index.ts";

type StuckStep = DataStep & { type: "stuck" };
type Hang = NonNullable<DataStory["hang"]>;

const STEPS_PER_SLICE = 200;
const MAX_GROUPS = 3;

/** The user's frames of a thread as one string. Empty if it has none. */
export const placeOf = ({ frames }: ThreadFrames): string =>
  frames.flatMap(({ file, line, isOwn }) => (isOwn ? `${file}:${line}` : [])).join(" ");

/** The threads in the user's code that are not where they were while the process was idle. */
function movedThreads(original: Run, { node, idleNs }: Hang, atNs: number): ThreadFrames[] {
  let takeStacks = (): readonly ThreadFrames[] => [];
  const tracer: CodeTracer = {
    onOutput() {},
    onMark() {},
    onBoot(name, stacks) {
      if (name === node) takeStacks = stacks;
    },
  };

  const threadsBefore = (run: Run, ns: number): readonly ThreadFrames[] => {
    while (run.world.now < ns - 1) if (!run.advance(STEPS_PER_SLICE, ns - 1)) return [];
    return takeStacks().filter((thread) => placeOf(thread) !== "");
  };
  const keyOf = (thread: ThreadFrames): string => `${thread.process} ${thread.thread} ${placeOf(thread)}`;

  return rerun(original.scenario, OBSERVERS, { tracer, programs: EXPLAINING }, (run) => {
    const idle = new Set(idleNs === undefined ? [] : threadsBefore(run, idleNs).map(keyOf));
    return threadsBefore(run, atNs).filter((thread) => !idle.has(keyOf(thread)));
  }).seen;
}

/** The library's function that the user's innermost line has called. */
export function callOf({ frames, runtime }: ThreadFrames): Pick<StuckStep, "call"> {
  const { name, file = "" } = frames[frames.findIndex(({ isOwn }) => isOwn) - 1] ?? {};
  if (!name) return {};
  const module = runtime === "python" ? /(\w+)(\/__init__)?\.py$/.exec(file)?.[1] : undefined;
  // `threading.py` and `wait` give `threading.wait`. A C symbol loses its decoration: `__GI___poll` gives `poll`.
  return { call: module === undefined ? name.replace(/^(__GI_)?_+|@.*$/g, "") : `${module}.${name}` };
}

/** Adds a step for each group of threads that no lane accounts for, and returns the stack of each step that has one. */
export function withStuckThreads(story: DataStory, original: Run) {
  const stacks = new Map<DataStep, ThreadFrames>();
  const last = story.steps.findLast((step) => step.type === "stuck");
  if (story.hang === undefined || last === undefined) return { story, stacks };

  const { hang } = story;
  const unassigned = new Set(movedThreads(original, hang, last.timeNs));
  const located = (step: StuckStep, thread: ThreadFrames): DataStep => {
    const copy = { ...step, ...callOf(thread) };
    stacks.set(copy, thread);
    return copy;
  };

  const steps = story.steps.map((step) => {
    if (step.type !== "stuck" || step.thread === undefined) return step;
    // A goroutine's id is not that of a thread.
    const servingThread = [...unassigned].find(({ thread, runtime }) => thread === step.thread && runtime !== "go");
    if (servingThread === undefined) return step;
    unassigned.delete(servingThread);
    return located(step, servingThread);
  });

  const groups = groupBy([...unassigned], placeOf);
  // Show the smallest groups first: the one thread that holds a lock says more than the many that wait for it.
  const added = [...groups.values()]
    .toSorted((a, b) => a.length - b.length)
    .slice(0, MAX_GROUPS)
    .map((group) => {
      const { event, timeNs } = last;
      const first = group[0] as ThreadFrames;
      const threads = { count: group.length, areGoroutines: first.runtime === "go" };
      const lane = last.sinceNs === undefined && last.lane !== undefined && { lane: last.lane };
      return located(
        { type: "stuck", ...lane, event, timeNs, node: hang.node, threads, frames: [], weight: ESSENTIAL },
        first,
      );
    });

  // A stuck step without `sinceNs` stands for the whole instance. The groups say more, so they replace it.
  const replaced = last.sinceNs === undefined && added.length > 0 ? 1 : 0;
  const index = story.steps.indexOf(last) + 1 - replaced;
  return { story: { ...story, steps: steps.toSpliced(index, replaced, ...added) }, stacks };
}
