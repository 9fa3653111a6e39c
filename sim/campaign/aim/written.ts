/** The cluster for the aimed walks of a written scenario: its own, with its options, network, clients and checks. */
import { keysDroppedBy } from "../../scenario/derived.ts";
import type { Registry } from "../../scenario/load.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { planChecks } from "../checks/plan.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import { omit, type SwarmData } from "../swarm/data.ts";
import { statedIn } from "../swarm/plan.ts";
import { profileOf } from "../swarm/profile.ts";
import { WORKLOAD_CHOICES, WORKLOAD_TIMES } from "./actions.ts";
import type { AimedGeneration } from "./cluster.ts";
import { situationOf } from "./situation.ts";

/** The user's settings without faults and times, and without these keys of the workload. */
function untimed(plan: CampaignPlan, { world }: Scenario, workloadKeys: readonly string[]): SwarmData {
  const written = statedIn(plan);
  return {
    ...omit(written, ["faults", "duration", "seed", "expect", ...keysDroppedBy("varied")]),
    // The generator writes what the defaults of a later version would choose.
    version: 1,
    ...(written["roles"] === undefined && { nodes: written["nodes"] ?? world.nodes.length }),
    workload: { ...omit(written.workload ?? {}, workloadKeys), clients: world.workload.clients },
  };
}

/** What a walk's scenario has from the user's. The walk chose the rest, so shrinking may change that. */
export const keptByWalks = (plan: CampaignPlan, scenario: Scenario): SwarmData => {
  const { workload, ...settings } = untimed(plan, scenario, [...WORKLOAD_TIMES, ...WORKLOAD_CHOICES]);
  // A walk that goes on from the scenario has its version.
  return { ...omit(settings, ["version"]), workload: omit(workload!, ["clients"]) };
};

const generations = new WeakMap<CampaignPlan, AimedGeneration>();

/** `scenario` is that of any seed. */
export function writtenGeneration(plan: CampaignPlan, scenario: Scenario, protocols: Registry): AimedGeneration {
  const known = generations.get(plan);
  if (known !== undefined) return known;

  const protocol = protocols[scenario.protocolName]!;
  const { expect } = planChecks({ purpose: "longOutage", scenario });
  const stated = { ...untimed(plan, scenario, WORKLOAD_TIMES), ...(statedIn(plan).expect && { expect }) };

  const situation = situationOf(statedIn(plan), scenario);
  const exact = ["network", "disk", "cpu"];
  const generation = { protocol, profile: profileOf(protocol), stated, defaultOptions: true, exact, situation };
  generations.set(plan, generation);
  return generation;
}
