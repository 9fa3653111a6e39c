/**
 * Runs the seed's own scenario, which is the same in every hunt and sweep. It tries the cheapest form of the run first:
 * one that observes less (*lean*), has shorter deadlines (*quick*) or resumes from a snapshot. A failure always comes
 * from the scenario itself, run in full.
 */
import type { RunOptions } from "../../run/run.ts";
import { load } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { expectsOnlyTable } from "../assess/recovered.ts";
import { withGaps } from "../checks/account.ts";
import { aimsBetweenCalls } from "../hunt/between-calls.ts";
import { huntingOf } from "../subject.ts";
import { quickScenario } from "../swarm/plan.ts";
import { branchOrRepeat, type Attempt } from "./branches.ts";
import { FULL_RUN, leanOptions, runScenario, type RunSummary, type SeedContext } from "./outcome.ts";
import { recall } from "./recall.ts";
import { withSavedBoots } from "./saved-boots.ts";
import { faultsOfSeed, scenarioOf } from "./scenario.ts";

/** One seed in so many runs with every guard and metric, even if its job is lean. */
const FULL_EVERY = 32;

export function runOwnScenario(seed: SeedContext): RunSummary {
  const { plan, job, protocols } = seed;
  if (job.walked !== undefined) {
    const scenario = load({ text: job.walked, file: plan.file, protocols });
    return runScenario(seed, scenario, job.lean ? leanOptions(seed) : FULL_RUN);
  }
  if (job.isAsWritten) return runScenario(seed, scenarioOf(plan, job, protocols), { ...FULL_RUN, findsHarm: true });
  if (plan.assesses) return runForAssessment(seed);
  if (plan.continuesSchedule) return runSchedule(seed);

  const isLean = job.lean === true && plan.measure === undefined && job.seed % FULL_EVERY !== 1;
  const options = {
    ...(isLean ? leanOptions(seed) : FULL_RUN),
    findsHarm: plan.swarm === undefined,
    measuresBacklog: plan.capacity !== undefined || plan.ranks === true,
  };

  const quick = quickScenario(plan, job, protocols);
  const quickRun = quick && runScenario(seed, quick, options);
  if (quickRun?.kind === "pass") return withGaps(quickRun, [{ name: "run", reason: "endedEarly" }]);

  const faults = faultsOfSeed(plan, job.seed, protocols);
  const scenario = faults.length > 0 ? scenarioOf(plan, job, protocols, faults) : recall(plan, job, protocols);
  return runWhole(seed, scenario, options, isLean);
}

function runForAssessment(seed: SeedContext): RunSummary {
  const scenario = scenarioOf(seed.plan, seed.job, seed.protocols);
  const { strict } = leanOptions(seed);
  const options = { ...FULL_RUN, strict, findsHarm: true, isClientsOnly: expectsOnlyTable(scenario) };
  return runScenario({ ...seed, skipsRules: true }, scenario, options);
}

/** The shrinker cannot edit a schedule, so a failure keeps it as it is. */
function runSchedule(seed: SeedContext): RunSummary {
  const scenario = scenarioOf(seed.plan, seed.job, seed.protocols, []);
  const run = runScenario(seed, scenario, { ...FULL_RUN, findsHarm: true });
  const minimal = { text: scenario.source, steps: [] };
  return { ...run, failures: run.failures.map((failure) => ({ ...failure, minimal })) };
}

function runWhole(seed: SeedContext, scenario: Scenario, options: RunOptions, isLean: boolean): RunSummary {
  const { plan, job, protocols } = seed;
  const cheap: Attempt = (programs) => runScenario(seed, scenario, { ...options, programs });
  const full: Attempt = (programs) =>
    runScenario(seed, scenario, { ...FULL_RUN, findsHarm: options.findsHarm, programs });
  const isCheapFinal = !isLean || huntingOf(scenario.protocol).isSameWhenLean?.(scenario) === true;

  if (scenario.world.bootSeed !== undefined) {
    const savesBoots = plan.savesBoots === true && (isLean || (job.lean === true && job.index > 0));
    return branchOrRepeat(savesBoots ? withSavedBoots(cheap, plan, job) : cheap, full, isCheapFinal, plan);
  }

  const run = cheap();
  // An aimed fault can outlast a short workload, so that no operation completes. The seed's usual faults then decide.
  const isUnanswered = run.kind === "unknown" && run.checked?.includes("answers");
  if (isUnanswered && aimsBetweenCalls(plan, job.seed, scenario.protocol)) {
    const usual = runScenario(seed, scenarioOf(plan, job, protocols, []), options);
    if (usual.kind === "pass") return usual;
  }
  return run.kind === "fail" && !isCheapFinal ? full() : run;
}
