/**
 * A property may list alternatives, as in `assertProperty("raft", { nodes: [3, 5] })`. Each seed chooses among them, and
 * its choices then count as fixed settings of its plan. A hunt on the command line has one plan for all seeds.
 */
import type { CampaignPlan } from "../jobs/job.ts";
import type { SeedContext } from "../jobs/outcome.ts";
import { allowsAdditions } from "../swarm/additions.ts";
import { statedIn } from "../swarm/plan.ts";
import type { Recipes } from "./recipes.ts";

/** The context of another seed of the same hunt. */
export function forSeed(context: SeedContext, seed: number): SeedContext {
  const { plan, job, recipes } = context;
  return { ...context, job: { ...job, seed }, plan: recipes === undefined ? plan : planOfSeed(plan, recipes, seed) };
}

/** Replaces the plan's fixed settings by the seed's choices. */
export function planOfSeed(plan: CampaignPlan, recipes: Recipes, seed: number): CampaignPlan {
  const { protocol, stated, faultLengthMs, exact, kinds, maxFaults, tolerated } = recipes.generationOf(seed);
  const text = JSON.stringify({ ...stated, invariants: statedIn(plan)["invariants"] });
  const swarm = { ...plan.swarm!, faultLengthMs };

  // A basic search keeps to the test's restrictions on faults and settings, as the arbitrary `scenarios` does.
  if (plan.isBasic) return { ...plan, text, swarm: { ...swarm, exact, kinds, maxFaults, tolerated } };

  // Any other generates what `splitbrain hunt` does, seed for seed.
  return { ...plan, text, swarm: { ...swarm, triesAdditions: allowsAdditions(protocol, stated) } };
}
