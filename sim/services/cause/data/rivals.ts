/**
 * Joins the stories of two patterns that both fit a failure (rivals). Each story numbers its own lanes, so they are
 * renumbered by their work. A step that is in both stories appears once, with the higher of its weights. Its `roleIn`
 * gives its role in each pattern, such as `{ retry: "write", "lost-update": "otherWrite" }`.
 */
import type { Work } from "../../../explain/data/exchange.ts";
import { ESSENTIAL, type DataStep, type DataStory, type Lane, type PatternName } from "../../../explain/data/story.ts";
import { renumbered } from "./roots.ts";

export interface PatternStory {
  readonly pattern: PatternName;
  readonly story: DataStory;
  /** The work of each lane. */
  readonly works: readonly Work[];
}

/** The same for a step in both stories, once their lanes are renumbered. */
const keyOf = (step: DataStep): string => `${step.type} ${step.event} ${"order" in step ? step.order : step.lane}`;

/** A story's steps in the joint lanes. A step's `role` would make the story one pattern's, so it moves to `roleIn`. */
function stepsOf({ pattern, story, works }: PatternStory, jointWorks: readonly Work[]): DataStep[] {
  const jointLaneOf = (lane: number): number => jointWorks.indexOf(works[lane] as Work);

  return story.steps.map((step) => {
    // Only some types of step have these two fields.
    const { role, unseenLane, ...rest } = { role: undefined, unseenLane: undefined, ...step };
    const roleInPattern = step.type === "missing" || step.type === "response" ? step.type : role;
    const isPartOfPattern = roleInPattern !== undefined && step.weight > ESSENTIAL;
    return {
      ...rest,
      ...(step.lane !== undefined && { lane: jointLaneOf(step.lane) }),
      ...(unseenLane !== undefined && { unseenLane: jointLaneOf(unseenLane) }),
      ...(isPartOfPattern && { roleIn: { [pattern]: roleInPattern } }),
    } as DataStep;
  });
}

/** Combines two versions of one step. */
function merged(first: DataStep, second: DataStep): DataStep {
  const hasRole = first.roleIn !== undefined || second.roleIn !== undefined;
  return {
    ...first,
    ...second,
    weight: Math.max(first.weight, second.weight),
    ...(hasRole && { roleIn: { ...first.roleIn, ...second.roleIn } }),
  };
}

export function jointStory(parts: readonly [PatternStory, PatternStory]): DataStory {
  const lanes = new Map<Work, Lane>();
  for (const { story, works } of parts) {
    for (const [index, work] of works.entries()) lanes.set(work, story.lanes[index] as Lane);
  }

  const jointWorks = [...lanes.keys()];
  const steps = new Map<string, DataStep>();
  for (const step of parts.flatMap((part) => stepsOf(part, jointWorks))) {
    const key = keyOf(step);
    const earlier = steps.get(key);
    steps.set(key, earlier === undefined ? step : merged(earlier, step));
  }

  return renumbered({
    possiblePatterns: parts.map(({ pattern }) => pattern),
    items: parts[0].story.items,
    lanes: [...lanes.values()],
    steps: [...steps.values()].sort((a, b) => a.timeNs - b.timeNs),
  });
}
