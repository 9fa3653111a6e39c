/** The scenario of a job: the plan's text with the seed's faults and settings, or a generated one. */
import { load, type Registry } from "../../scenario/load.ts";
import { GUARANTEES_OFF } from "../../scenario/protocol/added-guarantees.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { planFor } from "../hunt/as-written.ts";
import { faultsBetweenCalls } from "../hunt/between-calls.ts";
import { variedBy } from "../hunt/variation.ts";
import { huntingIn } from "../subject.ts";
import { swarmScenario } from "../swarm/plan.ts";
import { bootOf } from "./branches.ts";
import type { CampaignPlan, Job } from "./job.ts";
import { restartsOf } from "./saved-boots.ts";

/** What replaces the scenario's `random` item for a seed. Empty if the item stays. */
export const faultsOfSeed = (plan: CampaignPlan, seed: number, protocols: Registry): Override[] =>
  huntingIn({ plan, protocols }).faultsFor?.(plan, seed) ?? faultsBetweenCalls(plan, seed, protocols);

/** Throws an InputError if the plan is invalid. */
export function scenarioOf(
  plan: CampaignPlan,
  job: Job,
  protocols: Registry,
  faults = faultsOfSeed(plan, job.seed, protocols),
): Scenario {
  if (job.isAsWritten) return scenarioOf(planFor(plan, job), { ...job, isAsWritten: false }, protocols, []);
  if (plan.swarm !== undefined) return swarmScenario(plan, job, protocols);

  const { seed } = job;
  const overrides = [
    // A question's cells show what each setting costs, and some break a guarantee on purpose.
    ...(plan.question === undefined ? [] : [GUARANTEES_OFF]),
    ...plan.overrides,
    ...bootOf(plan, seed),
    ...restartsOf(plan, seed),
    ...variedBy(plan, seed),
    ...faults,
    ...(job.overrides ?? []),
  ];
  const source = { text: plan.text, file: plan.file, protocols, writtenBy: plan.storedBy };
  return load(source, { overrides, seed, mutant: plan.mutant });
}

/** What all runs of a plan have in common, under its first seed. Throws an InputError if the plan is invalid. */
export function commonScenario(plan: CampaignPlan, seed: number, protocols: Registry): Scenario {
  return scenarioOf({ ...plan, varied: undefined }, { index: 0, seed }, protocols, []);
}
