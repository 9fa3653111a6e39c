/** A seed's scenario again, with the same cluster and options, and with faults that are sized to a long timer. */
import { NS_PER_MS } from "../../kernel/time.ts";
import { load, type Registry } from "../../scenario/load.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan, Job } from "../jobs/job.ts";
import { readData } from "../shrink/data.ts";
import { compact, isFields, time, type Fields, type SwarmData } from "../swarm/data.ts";
import { OUTAGES } from "../swarm/features.ts";
import type { Generation } from "../swarm/generate.ts";
import { statedIn, swarmScenario, type PlannedScenario } from "../swarm/plan.ts";
import type { Watched } from "./timers.ts";
import { guaranteesOf, planChecks } from "../checks/plan.ts";
import { DeclarationError } from "../swarm/declared.ts";

export interface WatchedJob {
  readonly plan: CampaignPlan;
  readonly job: Job;
  readonly protocols: Registry;
  /** Of the seed's own run. */
  readonly watched: Watched;
}

export const isUnrestricted = ({ random, ...others }: Fields): boolean =>
  random !== undefined &&
  Object.keys(others).length === 0 &&
  !(isFields(random) && ["kinds", "nodes", "atMost", "heal", "length"].some((key) => key in random));

/** The setting of the user's that a longer run could not keep to. */
export function fixedTiming(plan: CampaignPlan): string | undefined {
  const stated = statedIn(plan);
  const { faults, workload = {} } = stated;
  const isGenerated = plan.swarm !== undefined;
  if (plan.swarm?.faultLengthMs !== undefined) return "faultLength";
  if (faults !== undefined && (isGenerated || !Array.isArray(faults) || !faults.every(isUnrestricted))) return "faults";
  if (Array.isArray(workload["rate"])) return "workload.rate";
  const ofWorkload = ["script", "bursts", ...(isGenerated ? ["until", "from"] : [])].find((key) => key in workload);
  if (ofWorkload !== undefined) return `workload.${ofWorkload}`;
  const keys = ["stop", "luck", "schedule", "timing", "alerts", "slo", ...(isGenerated ? ["duration"] : [])];
  return keys.find((key) => key in stated);
}

/** Undefined if the protocol rejects the scenario, or its `swarm` was not written for one like it. */
export function ifValid<Loaded>(loadIt: () => Loaded): Loaded | undefined {
  try {
    return loadIt();
  } catch (error) {
    if (error instanceof InputError || error instanceof DeclarationError) return undefined;
    throw error;
  }
}

/** The settings of a generated run on which its timers depend. */
export function setupOf({ plan, watched }: WatchedJob): SwarmData {
  const { options, nodes, roles } = watched.scenario.generated!.data;
  return { ...statedIn(plan), ...compact({ options, nodes, roles }) };
}

export function regenerated(
  own: WatchedJob,
  change: Partial<Generation>,
  isQuick: boolean,
): PlannedScenario | undefined {
  const same = { stated: setupOf(own), defaultOptions: true };
  return ifValid(() => swarmScenario(own.plan, own.job, own.protocols, isQuick, { ...same, ...change }));
}

/** In a hunt of a scenario: one outage replaces the random faults, and the run is so much longer. */
export function withOutage(
  { plan, job, protocols, watched }: WatchedJob,
  outageMs: number,
  dice: Dice,
): Scenario | undefined {
  const { protocol, world, source } = watched.scenario;
  const { from, until, clients } = world.workload;
  const excluded = [...(protocol.swarm?.without ?? []), ...(world.nodes.length > 1 ? [] : ["isolate"])];
  const kinds = OUTAGES.filter((kind) => !excluded.includes(kind));
  if (kinds.length === 0) return undefined;
  const own: SwarmData = readData(source);
  const at = time((from + dice.between(0.1, 0.4) * (until - from)) / NS_PER_MS);
  const data = {
    ...own,
    duration: time(world.duration / NS_PER_MS + outageMs),
    ...(clients > 0 && { workload: { ...own.workload, until: time(until / NS_PER_MS + outageMs) } }),
    faults: [{ at, for: time(outageMs), [dice.pick(kinds)]: dice.pick(world.nodes) }],
  };
  const { expect } = planChecks({ purpose: "longOutage", scenario: watched.scenario });
  const guaranteed = guaranteesOf(protocol, data);
  if (Object.keys(guaranteesOf(protocol, own)).some((name) => !(name in guaranteed))) return undefined;
  const text = JSON.stringify({ ...data, expect: own.expect && { invariants: true, ...expect } });
  return load({ text, file: plan.file, protocols }, { seed: job.seed, mutant: plan.mutant });
}
