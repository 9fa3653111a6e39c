/** Finds the explanation of a failure at the end of its run. The trace stores it, and every output renders it. */
import type { TracedStory } from "../../explain/lost-changes.ts";
import type { FailureStory } from "../../explain/steps/index.ts";
import { withoutConsole } from "../../platform/console.ts";
import { observeHistory } from "../../observe/checks/history.ts";
import type { Run } from "../../run/run.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { Registry } from "../../scenario/load.ts";
import type { RunResult } from "../../result/result.ts";
import { changeSteps, summaryOfRun } from "./run-summary.ts";
import { subjectOf } from "./run-subject.ts";
import { formatInstant } from "../../text/times.ts";
import { formatCount } from "../../text/units.ts";
import { alternativesTo } from "./alternatives.ts";
import type { Guard } from "./handlers/calls.ts";
import { recordFailure, reportedIn } from "./handlers/failure.ts";
import { explainCalls, type SourceFinders } from "./handlers/index.ts";
import type { Failure } from "./handlers/start.ts";

export interface FindOptions extends SourceFinders {
  readonly guard?: Guard;
  /** It has a mutant's correct protocol. */
  readonly registry?: Registry;
  /** The remedies that many seeds have confirmed. */
  readonly confirmed?: readonly string[];
  /**
   * `quick` is for a `run` that only stores the steps, and `short` for one that prints their rows. `patient` also
   * explains a violation that the scenario expects.
   */
  readonly effort?: keyof typeof MOST_EVENTS;
}

/** A later failure is not rerun. The rerun costs about as much as the run did, and its trace is kept in memory. */
const MOST_EVENTS = { quick: 2_000, short: 20_000, usual: 50_000, patient: 2_000_000 };

/** The replay would take too long to repeat a run of more events. */
const LONGEST_DEFERRED = 200_000;

/** A script with `returns` cannot be shrunk, so background traffic can bury its few operations. */
const MOST_STEPS_OF_SCRIPT = 25;

/** Undefined unless a protocol's run violates an invariant, a level or a check. */
export function failureStory(run: Run, result: RunResult, host: FindOptions = {}): TracedStory | undefined {
  const { scenario, options } = run;
  const { effort = "usual" } = host;
  const { subject: reported } = subjectOf(result);
  const isFailure =
    reported.kind !== "none" &&
    reported.kind !== "metric" &&
    reported.symptom !== "absent" &&
    (!reported.isExpected || effort === "patient");
  const isGuest = scenario.deployment !== undefined || isAsyncNode(scenario.protocol) || options.host !== undefined;
  if (!isFailure || isGuest || !run.isOver) return undefined;
  const followed = changeSteps(result, reported);
  if (followed !== undefined) return { finder: "change", ...followed };
  // Only the story can tell whether a lost change matters.
  const isNeededNow = result.events > LONGEST_DEFERRED || result.lostChanges !== undefined;
  const most = Math.max(MOST_EVENTS[effort], isNeededNow ? MOST_EVENTS.usual : 0);
  const position = reportedIn(result, reported);
  if (position > most) {
    const advice = effort === "patient" ? "Shrink the scenario" : "Run `splitbrain explain`";
    const late = without(`the failure comes after more than ${formatCount(most)} events. ${advice} to see them`);
    return position > MOST_EVENTS.usual ? late : { ...late, isDeferred: true };
  }
  const invocations = reported.kind === "level" ? run.observer(observeHistory).counterexample(reported.name) : [];
  return withoutConsole(() => {
    try {
      const recorded = recordFailure(run, result, { ...reported, invocations }, host.guard);
      if (!recorded) return without("a rerun did not repeat the failure");
      const story = explanationOf(recorded, result, host);
      const isBuried = reported.name === "returns" && story.steps.length > MOST_STEPS_OF_SCRIPT && effort !== "patient";
      return isBuried
        ? { ...without("there are many. Run `splitbrain explain` to see them"), neededLosses: story.neededLosses }
        : story;
    } catch {
      // A broken `inspect` or `replicated` may be the failure itself. The verdict must not be lost with the story.
      return without("a rerun that records them failed");
    }
  });
}

const without = (reason: string): FailureStory => ({
  steps: [],
  focus: -1,
  omitted: `The handlers' calls are not shown, because ${reason}.`,
});

function explanationOf(
  failure: Failure,
  result: RunResult,
  { registry, confirmed, ...finders }: FindOptions,
): TracedStory {
  const { calls, events, subject, protocol, scenario } = failure;
  const counterexample = () => subject.invocations ?? [];
  const { steps } = summaryOfRun(events.trace, result, {
    protocol,
    counterexample,
    lastCall: calls.at(-1)?.event ?? 0,
  });
  const found = explainCalls(failure, steps, alternativesTo(scenario, registry, confirmed), finders);
  if (!failure.isPartial) return found;
  const since = formatInstant(events.at((calls[0] ?? steps.at(-1)!).event)!.time);
  return { ...found, omitted: `The calls before ${since} were not recorded. Shrink the scenario to see them.` };
}
