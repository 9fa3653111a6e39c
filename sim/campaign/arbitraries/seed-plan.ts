/** A property may list several cluster sizes and values of options, and each seed chooses among them. */
import type { SeedContext } from "../jobs/outcome.ts";
import { allowsAdditions } from "../swarm/additions.ts";
import { statedIn } from "../swarm/plan.ts";

/** The context of another seed of the same hunt, with that seed's choices in its plan. */
export function forSeed(context: SeedContext, seed: number): SeedContext {
  const { plan, recipes } = context;
  const job = { ...context.job, seed };
  if (recipes === undefined) return { ...context, job };

  const { protocol, stated, exact, kinds, maxFaults, faultLengthMs, tolerated } = recipes.generationOf(seed);
  // A basic search generates what the arbitrary `scenarios` does. Any other generates what `splitbrain hunt` does.
  const settings = plan.isBasic
    ? { exact, kinds, maxFaults, tolerated }
    : { triesAdditions: allowsAdditions(protocol, stated) };

  const swarm = { ...plan.swarm!, ...settings, faultLengthMs };
  const text = JSON.stringify({ ...stated, invariants: statedIn(plan)["invariants"] });
  return { ...context, job, plan: { ...plan, swarm, text } };
}
