/**
 * Corrects lanes once stacks are known. Goroutines share threads, so background work can look like a request's step.
 * The root of a step is the outermost frame of its stack. A request's step that has the root of a background job moves
 * to that job's lane.
 *
 * A lane is the column of one request or job in a failure's diagram (its story). Only a real program's steps have a
 * `mark`, which says on which instance and in which boot they were taken.
 */
import type { DataStep, DataStory, Lane } from "../../../explain/data/story.ts";

/** The outermost line of the user's code, on its instance. */
const rootOf = ({ mark, frames }: DataStep): string | undefined =>
  mark === undefined || frames.length === 0 ? undefined : `${mark.node} ${frames.at(-1)}`;

/**
 * The roots that identify background jobs, such as "api-1 relay.go:20". They count only on an instance where some
 * request's step has a root that no job has. Otherwise jobs and requests may simply share their outermost frame.
 */
function backgroundRoots({ steps, lanes }: DataStory): Set<string> {
  const stepsOf = (kind: Lane["kind"]): DataStep[] =>
    steps.filter((step) => lanes[step.lane ?? -1]?.kind === kind && rootOf(step) !== undefined);

  const roots = new Set(stepsOf("job").map(rootOf));
  const requestSteps = stepsOf("request").filter((step) => !roots.has(rootOf(step)));
  const backgroundSteps = stepsOf("job").filter((step) =>
    requestSteps.some(({ mark }) => mark?.node === step.mark?.node),
  );
  return new Set(backgroundSteps.flatMap((step) => rootOf(step) ?? []));
}

/** Drops the lanes without steps, and orders the others by their first step. */
export function renumbered(story: DataStory): DataStory {
  const used = [...new Set(story.steps.flatMap(({ lane }) => lane ?? []))];
  const steps = story.steps.map((step) => {
    const copy = { ...step, ...(step.lane !== undefined && { lane: used.indexOf(step.lane) }) } as DataStep;
    if (step.type !== "exchange" || step.unseenLane === undefined) return copy;

    // The lane whose write this step missed may be one of those that are left out.
    const unseenLane = used.includes(step.unseenLane) ? used.indexOf(step.unseenLane) : undefined;
    return { ...copy, unseenLane } as DataStep;
  });
  return { ...story, steps, lanes: used.map((lane) => story.lanes[lane] as Lane) };
}

export const withoutEmptyLanes = (story: DataStory): DataStory =>
  story.lanes.every((_, index) => story.steps.some(({ lane }) => lane === index)) ? story : renumbered(story);

/** Moves misplaced steps to their jobs' lanes. A story with a pattern is left alone: its text refers to its lanes. */
export function withTrueLanes(story: DataStory): DataStory {
  const kindOf = (step: DataStep): Lane["kind"] | undefined => story.lanes[step.lane ?? -1]?.kind;
  const roots = story.pattern === undefined ? backgroundRoots(story) : new Set();
  const isMisplaced = (step: DataStep): boolean =>
    step.type === "exchange" && kindOf(step) === "request" && roots.has(rootOf(step));
  if (!story.steps.some(isMisplaced)) return story;

  const lanes = [...story.lanes];
  // A job's lane is identified by its root and boot, so the job gets a new lane after a restart.
  const keyOf = (step: DataStep): string => `${step.mark?.boot} ${rootOf(step)}`;
  const jobSteps = story.steps.filter((step) => kindOf(step) === "job");
  const jobLanes = new Map(jobSteps.map((step) => [keyOf(step), step.lane]));

  const steps = story.steps.map((step) => {
    if (!isMisplaced(step)) return step;

    const key = keyOf(step);
    if (!jobLanes.has(key)) {
      jobLanes.set(key, lanes.length);
      lanes.push({ kind: "job", node: step.mark?.node ?? "" });
    }
    return { ...step, lane: jobLanes.get(key) as number };
  });
  return renumbered({ ...story, steps, lanes });
}
