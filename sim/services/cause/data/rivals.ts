/** Joins the stories of two patterns that both fit, so that each step appears once. */
import type { Work } from "../../../explain/data/exchange.ts";
import { ESSENTIAL, type DataStep, type DataStory, type Lane, type PatternName } from "../../../explain/data/story.ts";
import { renumbered } from "./roots.ts";

export interface PatternStory {
  readonly pattern: PatternName;
  readonly story: DataStory;
  /** The work of each lane. */
  readonly works: readonly Work[];
}

const keyOf = (step: DataStep): string => `${step.type} ${step.event} ${"order" in step ? step.order : step.lane}`;

/** Its steps in the joint lanes. A step's `role` would make the story one pattern's, so it moves to `roleIn`. */
function stepsOf({ pattern, story, works }: PatternStory, jointWorks: readonly Work[]): DataStep[] {
  const laneOf = (lane: number): number => jointWorks.indexOf(works[lane] as Work);
  return story.steps.map((step) => {
    const { role, unseenLane, ...rest } = { role: undefined, unseenLane: undefined, ...step };
    const part = step.type === "missing" || step.type === "response" ? step.type : role;
    return {
      ...rest,
      ...(step.lane !== undefined && { lane: laneOf(step.lane) }),
      ...(unseenLane !== undefined && { unseenLane: laneOf(unseenLane) }),
      ...(part && step.weight > ESSENTIAL && { roleIn: { [pattern]: part } }),
    } as DataStep;
  });
}

export function jointStory(parts: readonly [PatternStory, PatternStory]): DataStory {
  const lanes = new Map(parts.flatMap(({ story, works }) => works.map((work, at) => [work, story.lanes[at] as Lane])));
  const steps = new Map<string, DataStep>();
  for (const step of parts.flatMap((part) => stepsOf(part, [...lanes.keys()]))) {
    const known = steps.get(keyOf(step)) ?? step;
    const roleIn = (known.roleIn ?? step.roleIn) && { ...known.roleIn, ...step.roleIn };
    steps.set(keyOf(step), {
      ...known,
      ...step,
      weight: Math.max(known.weight, step.weight),
      ...(roleIn && { roleIn }),
    });
  }
  return renumbered({
    possiblePatterns: parts.map(({ pattern }) => pattern),
    items: parts[0].story.items,
    lanes: [...lanes.values()],
    steps: [...steps.values()].sort((a, b) => a.timeNs - b.timeNs),
  });
}
