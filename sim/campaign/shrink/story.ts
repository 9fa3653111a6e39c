/** The first candidate for an architecture: only the operations of the failure's story, and the faults that met them. */
import type { ChangeStory } from "../../explain/changes.ts";
import { faultsOf, scriptOf, startOf, withFaults, withScript, type Fields, type ScenarioData } from "./data.ts";
import type { Observation } from "./observe.ts";
import type { Pass } from "./pass.ts";
import { scripted } from "./script.ts";

export interface StoryOutline {
  /** Positions among the observation's `operations`. */
  readonly operations: readonly number[];
  /** From the first to the last step of its requests. */
  readonly spanNs: readonly [number, number];
}

/** `invoked` has the `operation` of each observed operation's events. */
export function outlineOf({ steps, operations = [] }: ChangeStory, invoked: readonly number[]): StoryOutline {
  const requestSteps = steps.filter(({ type }) => type !== "fault");
  return {
    operations: [...invoked.keys()].filter((at) => operations.includes(invoked[at]!)),
    spanNs: [requestSteps[0]?.atNs ?? 0, requestSteps.at(-1)?.atNs ?? 0],
  };
}

/** A client performs its scripted operations in order of time. */
function storyScript(script: readonly Fields[], { operations }: Observation, story: StoryOutline): Fields[] {
  const inOrder = script.toSorted((a, b) => startOf(a) - startOf(b));
  const kept = story.operations.map((at) => {
    const { client } = operations[at]!;
    const nth = operations.slice(0, at).filter((earlier) => earlier.client === client).length;
    return inOrder.filter((step) => (step["client"] ?? "c1") === client)[nth];
  });
  return script.filter((step) => kept.includes(step));
}

function candidatesOf(data: ScenarioData, seen: Observation, story: StoryOutline): ScenarioData[] {
  const listed = scriptOf(data) === undefined ? scripted(data, seen) : data;
  const cut = withScript(listed, storyScript(scriptOf(listed) ?? [], seen, story));
  const [firstNs, lastNs] = story.spanNs;
  const met = faultsOf(data).filter((_, at) =>
    seen.faults[at]?.some(({ fromNs, untilNs = Infinity }) => fromNs <= lastNs && untilNs >= firstNs),
  );
  return [withFaults(cut, met), cut];
}

/** A story that follows no client's request, such as a periodic job's, says nothing about the operations. */
export const onlyStory: Pass = async ({ search, observe }) => {
  const seen = observe(search.data);
  if (seen?.story === undefined || seen.story.operations.length === 0) return;
  await search.acceptsOne(candidatesOf(search.data, seen, seen.story));
};
