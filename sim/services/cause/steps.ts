/**
 * Turns a story into the numbered steps of `explain` and the replay. A story explains a failure of services as a
 * diagram, with a lane for each request or job. A step reads like `A: <action> <outcome> at <line>`.
 */
import type { Searchable } from "../../trace/lookup.ts";
import { shortenAmong } from "../../text/shorten.ts";
import type { Step, Steps, Summary } from "../../explain/steps/index.ts";
import { storyOf } from "../../services/cause/data/cause.ts";
import type { FailedAssertion } from "../../services/cause/data/focus.ts";
import { experimentOf, fixOf, headlineOf } from "../../explain/data/headline.ts";
import { DataRecorder } from "../../services/cause/data/recorder.ts";
import { withSeenWrites } from "./reads/seen.ts";
import { actionOf } from "../../explain/data/report.ts";
import { shownSteps, type DataStep, type DataStory } from "../../explain/data/story.ts";
import { laneLetter, siteOf, withSeen } from "../../explain/data/words.ts";

/** The story that the run stored. Without one, it is found in the events, without lines or a pattern. */
export function storyIn(
  trace: Pick<Searchable, "header" | "forEach">,
  failure: (FailedAssertion & { readonly story?: DataStory }) | undefined,
): DataStory | undefined {
  if (failure === undefined || failure.story !== undefined) return failure?.story;
  const recorder = new DataRecorder(trace.header);
  trace.forEach(recorder);
  const recording = recorder.finish();
  const story = storyOf(recording, failure);
  return story && withSeenWrites(story, recording);
}

function stepOf(step: DataStep, story: DataStory): Step {
  const [action, outcome] = actionOf(step, story);
  const lane = step.lane === undefined ? "" : `${laneLetter(step.lane)}:`;
  const site = siteOf(step);
  const actions = shownSteps(story).map((other) => actionOf(other, story)[0]);
  const text = [lane, shortenAmong(action, actions, 90), outcome, site && `at ${site}`].filter(Boolean).join(" ");
  const kind = step.type === "fault" ? "fault" : "event";
  return { event: step.event, timeNs: step.timeNs, kind, text: withSeen(text, step, shownSteps(story)) };
}

/**
 * The story's steps, followed by `failure`. `focus` is the index of the step to highlight: the last that is part of the
 * bug pattern, or else the last in any lane.
 */
export function stepsOfStory(story: DataStory, failure: Step): Steps & Pick<Summary, "definitions" | "story"> {
  const shown = shownSteps(story);
  const blamed = shown.findLastIndex((step) => step.type === "missing" || ("role" in step && step.role !== undefined));
  const lastInLane = shown.findLastIndex(({ lane }) => lane !== undefined);
  const notes = { Cause: headlineOf(story), Experiment: experimentOf(story), "Usual fix": fixOf(story) };
  return {
    steps: [...shown.map((step) => stepOf(step, story)), failure],
    focus: blamed >= 0 ? blamed : Math.max(0, lastInLane),
    course: undefined,
    story,
    definitions: Object.entries(notes).flatMap(([term, text]) => (text === undefined ? [] : { term, text })),
  };
}
