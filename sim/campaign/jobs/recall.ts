/**
 * Scenarios that differ in nothing but their seed are read once: for a short run, reading takes as long as running. A
 * random schedule is drawn when a scenario is read, so one that has any is read each time.
 */
import { getOrAdd } from "../../data/maps.ts";
import type { Registry } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan, Job } from "./job.ts";
import { scenarioOf } from "./scenario.ts";

/** As many are remembered as there are cells in most experiments. */
const MOST_KEPT = 256;

/** By registry, because the same names may mean other protocols in another one. */
const keptByRegistry = new WeakMap<Registry, Map<string, Scenario>>();

/** The scenario of a job for a run that leaves no trace: what `source` says of the seed is another run's. */
export function recall(plan: CampaignPlan, job: Job, registry: Registry): Scenario {
  const dependsOnSeed = plan.varied !== undefined || plan.sharesBoots === true || plan.swarm !== undefined;
  if (dependsOnSeed) return scenarioOf(plan, job, registry);

  const kept = getOrAdd(keptByRegistry, registry, () => new Map());
  const key = JSON.stringify([plan.text, plan.file, plan.mutant, plan.overrides, job.overrides]);
  const known = kept.get(key);
  if (known !== undefined) return { ...known, world: { ...known.world, seed: job.seed } };
  const scenario = scenarioOf(plan, job, registry);
  if (scenario.random !== undefined) return scenario;
  if (kept.size >= MOST_KEPT) kept.clear();
  kept.set(key, scenario);
  return scenario;
}
