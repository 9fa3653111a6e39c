/** How a search runs a scenario. */
import { SlowRunError } from "../../run/driving/patience.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { withChecksAfterCommands } from "../checks/after-commands.ts";
import { readData, writeData } from "../shrink/data.ts";
import type { PlannedScenario } from "../swarm/plan.ts";
import { NOTHING } from "./fold.ts";
import type { RunForm, Searched, SeedRuns } from "./search.ts";

/** A scenario in its quick or its whole form. Undefined if it has no such form. */
export type Forms = (isQuick: boolean) => PlannedScenario | undefined;

/**
 * Tries the quick form first, and only the whole one can fail. A failure carries its scenario's text, because the seed
 * does not give it. `form.isFull` applies to the whole form.
 */
export function attempt(runs: SeedRuns, forms: Forms, form: RunForm = {}): Searched | undefined {
  const mostEvents = Math.min(runs.plan.mostEvents, Math.ceil(form.mostEvents ?? Infinity));
  const quick = forms(true);
  const early = quick && runOrAbort(runs, quick, { mostEvents });
  const isSettled = early?.kind === "pass" || early?.kind === "endless";
  const scenario = isSettled ? quick : forms(false);
  if (scenario === undefined) return undefined;
  const outcome = isSettled ? early : withText(runOrAbort(runs, scenario, { ...form, mostEvents }), scenario);
  return scenario.change ? withAllChecks(runs, outcome, scenario.change, mostEvents) : outcome;
}

/** A run that is too slow must not take the verdict from the seed's own run. */
function runOrAbort(runs: SeedRuns, scenario: Scenario, form: RunForm): Searched {
  try {
    return runs.run(scenario, form);
  } catch (error) {
    if (!(error instanceof SlowRunError)) throw error;
    return { ...NOTHING, kind: "endless" };
  }
}

export function withText(outcome: Searched, { source }: Scenario): Searched {
  return {
    ...outcome,
    failures: outcome.failures.map((failure) => ({ walked: writeData(readData(source)), ...failure })),
  };
}

/** Adds the checks that a generated run left out because of its commands. */
export function withAllChecks(
  runs: SeedRuns,
  outcome: Searched,
  change?: PlannedScenario["change"],
  mostEvents = runs.plan.mostEvents,
): Searched {
  // An earlier release may have recorded a pass without them.
  if (runs.job.recorded || runs.means.generator) return outcome;
  const run = (scenario: Scenario, isFull: boolean) => runs.run(scenario, { isFull, mostEvents });
  return withChecksAfterCommands({ ...runs, change, run }, outcome);
}
