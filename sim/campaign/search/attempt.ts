/**
 * Runs one additional scenario for a seed of a hunt. Every search in `table.ts` that derives a scenario can use it.
 *
 * A scenario has up to two forms. The quick one has shorter deadlines, so it is cheaper, but missing them proves
 * nothing. The whole one has the real deadlines.
 */
import { SlowRunError } from "../../run/driving/patience.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { readData, writeData } from "../shrink/data.ts";
import type { PlannedScenario } from "../swarm/plan.ts";
import { NOTHING } from "./fold.ts";
import type { RunForm, Searched, SeedRuns } from "./search.ts";

/** A scenario in its quick or its whole form. Undefined if it has no such form. */
export type Forms = (isQuick: boolean) => PlannedScenario | undefined;

/**
 * Runs the quick form, and then the whole one unless that passed or was endless. So only the whole form can fail,
 * and `form.isFull` applies only to it. Undefined if the needed form does not exist.
 */
export function attempt(runs: SeedRuns, forms: Forms, form: RunForm = {}): Searched | undefined {
  const mostEvents = Math.min(runs.plan.mostEvents, Math.ceil(form.mostEvents ?? Infinity));
  const quick = forms(true);
  const quickOutcome = quick && runOrAbort(runs, quick, { mostEvents });
  const isSettled = quickOutcome?.kind === "pass" || quickOutcome?.kind === "endless";
  const scenario = isSettled ? quick : forms(false);
  if (scenario === undefined) return undefined;
  return isSettled ? quickOutcome : withText(runOrAbort(runs, scenario, { ...form, mostEvents }), scenario);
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

/** Stores the scenario's text in each failure's `walked`, because the seed alone does not reproduce this run. */
export function withText(outcome: Searched, { source }: Scenario): Searched {
  return {
    ...outcome,
    failures: outcome.failures.map((failure) => ({ walked: writeData(readData(source)), ...failure })),
  };
}
