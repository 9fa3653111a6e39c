/**
 * Plans a hunt from the name of a scenario or a protocol.
 *
 * That is the first step from a hunt to a failure's replay:
 *
 * 1. The caller makes a plan with `planHunt`, and passes it to `hunt` (`app/hunt/hunt.ts`), which opens the journal and
 *    the workers.
 * 2. `runJobs` (`campaign/jobs/loop.ts`) hands out the seeds, as it does for sweeps, properties and the browser.
 * 3. `runJob` (`campaign/jobs/run-job.ts`) proposes, runs and confirms the scenarios of one seed. Each run calls
 *    `drive` and `review`. For speed, most runs are lean (`run/lean.ts`).
 * 4. `Tally` counts the outcomes into a ledger, from which `conclude` (`app/hunt/conclusion.ts`) derives the verdict.
 * 5. `shrinker` (`app/hunt/shrinker.ts`) shrinks a failure, within the assumptions in `campaign/shrink/assumptions.ts`.
 * 6. `writeSmallest` (`app/hunt/replay.ts`) writes the scenario, and runs that file into a trace with its explanation.
 *    `diagnose/failure` reruns it, slices its calls (`handlers`), and groups those into `rows`.
 * 7. `splitbrain view` serves the trace to `viz/worker.ts`, which indexes it for the replay.
 *
 * `shrink` (`app/hunt/shrink.node.ts`) uses steps 3, 5 and 6. `assertProperty` is in `property.ts` and `app/property`.
 * `explain` is in `app/explain/explain.ts`, and `sweepOn` in `app/sweep/sweep.ts`. `assessOn` (`app/assess/assess.ts`)
 * runs two sweeps, whose outcomes carry an `Effect`: one for the faults, and one for the remedies.
 *
 * `hunt` and `shrink` get their files and workers from a `Host` (`app/host.ts`), and `explain` its files. The command
 * line passes `nodeHost`, and `test/app/host.test.ts` one in memory. `test/app/callers.test.ts` compares the callers.
 */
import { UsageError } from "../../input/usage-error.ts";
import { loadSource } from "../load/load-scenario.node.ts";
import { findScenario } from "../load/namesake.node.ts";
import { readBeside } from "../load/scenario-source.node.ts";
import { expectShortRuns } from "../run/engine.node.ts";
import { namesProtocol, planSwarm } from "./swarm.node.ts";
import { planScenarioHunt, type HuntTarget, type PlannedHunt } from "./scenario-plan.ts";

export type { HuntTarget, PlannedHunt };

/** Throws an InputError for an invalid scenario, and a UsageError if it is missing or has no room for random faults. */
export async function planHunt(name: string, target: HuntTarget, find = findScenario): Promise<PlannedHunt> {
  expectShortRuns();
  if (namesProtocol(name)) {
    const hasSeed = target.seed !== undefined || target.overrides.some(({ path }) => path === "seed");
    return { ...(await planSwarm(name, target, find)), rerunsLastFailure: !hasSeed };
  }
  if (target.vary === true) return planSwarm(name, target, find);
  if (target.defaultOptions === true) {
    throw new UsageError(
      "--default-options needs a protocol, or a scenario and --vary",
      "Without --vary, a hunt does not change a scenario's options.",
    );
  }
  const source = await find(name);
  const files = (file: string) => readBeside(source, file);
  return planScenarioHunt({ ...source, files }, await loadSource(source, target), target);
}
