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
  // Besides its runs with added faults, a hunt runs the user's file once as it is.
  if (job.isAsWritten) return writtenScenario(planFor(plan, job), job, protocols, []);

  return plan.swarm === undefined ? writtenScenario(plan, job, protocols, faults) : swarmScenario(plan, job, protocols);
}

function writtenScenario(plan: CampaignPlan, job: Job, protocols: Registry, faults: readonly Override[]): Scenario {
  const { seed } = job;

  // A later override wins.
  const overrides = [
    // A question's cells show what each setting costs, and some break a guarantee on purpose.
    ...(plan.question === undefined ? [] : [GUARANTEES_OFF]),
    // What all runs share, such as the options that a mutant needs.
    ...plan.overrides,
    // Real programs of neighbouring seeds start alike, so that their runs can share snapshots.
    ...bootOf(plan, seed),
    ...restartsOf(plan, seed),
    // What a hunt chooses for this seed.
    ...variedBy(plan, seed),
    ...faults,
    // A sweep's cell.
    ...(job.overrides ?? []),
  ];
  const source = { text: plan.text, file: plan.file, protocols, writtenBy: plan.storedBy };
  return load(source, { overrides, seed, mutant: plan.mutant });
}

/** What all runs of a plan have in common, under its first seed. Throws an InputError if the plan is invalid. */
export function commonScenario(plan: CampaignPlan, seed: number, protocols: Registry): Scenario {
  return scenarioOf({ ...plan, varied: undefined }, { index: 0, seed }, protocols, []);
}
