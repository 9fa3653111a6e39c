/**
 * Builds the scenario of a run with long faults: the seed's cluster and options, with faults that are sized to one of
 * the protocol's long timers. A hunt of a protocol (`plan.swarm` is set) generates the scenario again, in
 * `regenerated`. A hunt of a scenario that the user wrote edits it, in `withOutage`.
 *
 * "Stated" settings are those that the user wrote. The quick form of a generated scenario (`isQuick`) has shorter
 * deadlines. `search/ranges/long-faults.ts` proposes these scenarios, after the seed's own run has shown which timers it sets.
 */
import { excludes } from "../../scenario/contract/assumptions.ts";
import { load } from "../../scenario/load.ts";
import type { Dice } from "../../scenario/random/dice.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { CampaignPlan } from "../jobs/job.ts";
import type { SeedContext } from "../jobs/outcome.ts";
import { readData } from "../shrink/data.ts";
import { compact, isFields, type Fields, type SwarmData } from "../swarm/data.ts";
import type { Generation } from "../swarm/generate.ts";
import { statedIn, swarmScenario, type PlannedScenario } from "../swarm/plan.ts";
import type { Watched } from "./timers.ts";
import { hasFaultLength, withLeaderOutage, withLongOutage } from "./written-outage.ts";
import { guaranteesOf, planChecks } from "../checks/plan.ts";
import { DeclarationError } from "../swarm/declared.ts";
import { QuantityError } from "../../scenario/values/quantities.ts";

/** Whether an item of `faults` is only `random`, with no limit on its kinds, targets or length. */
export function isUnrestricted({ random, ...others }: Fields): boolean {
  if (random === undefined || Object.keys(others).length > 0) return false;
  return !isFields(random) || !["kinds", "nodes", "atMost", "heal", "length"].some((key) => key in random);
}

/** The name of a setting that the user fixed and that a longer run could not respect, if there is one. */
export function fixedTiming(plan: CampaignPlan): string | undefined {
  const stated = statedIn(plan);
  const { faults, workload = {} } = stated;
  const timingKey = ["stop", "luck", "schedule", "timing", "alerts", "slo"].find((key) => key in stated);

  if (plan.swarm === undefined) {
    // An expected violation depends on the scenario's timing, and a run without it is no finding.
    if (Object.values(stated.expect ?? {}).includes(false)) return "expect";
    return hasFaultLength(stated) ? "random.length" : timingKey;
  }

  if (plan.swarm.faultLengthMs !== undefined) return "faultLength";
  if (faults !== undefined) return "faults";
  if (Array.isArray(workload["rate"])) return "workload.rate";
  const workloadKey = ["script", "bursts", "until", "from"].find((key) => key in workload);
  if (workloadKey !== undefined) return `workload.${workloadKey}`;
  return timingKey ?? ("duration" in stated ? "duration" : undefined);
}

/** Whether faults may be sized to the timers that the seed's own run set. */
export function allowsLongFaults(plan: CampaignPlan, watched: Watched | undefined): watched is Watched {
  if (watched === undefined || plan.longFaults === undefined) return false;
  return fixedTiming(plan) === undefined && !excludes(watched.scenario.protocol, "longFaults");
}

/** Calls `loadIt`. Undefined if the protocol rejects the scenario, or its `swarm` declaration does not fit it. */
export function ifValid<Loaded>(loadIt: () => Loaded): Loaded | undefined {
  try {
    return loadIt();
  } catch (error) {
    // A scaled scenario can exceed virtual time while it is generated.
    if ([InputError, DeclarationError, QuantityError].some((kind) => error instanceof kind)) return undefined;
    throw error;
  }
}

/** What to hold fixed so that a new scenario has the same timers: the user's settings, and the seed's cluster. */
export function setupOf(plan: CampaignPlan, watched: Watched): SwarmData {
  const { options, nodes, roles } = watched.scenario.generated!.data;
  return { ...statedIn(plan), ...compact({ options, nodes, roles }) };
}

/** The seed's scenario, generated again with `change`. Undefined if the result is invalid. */
export function regenerated(
  { plan, job, protocols }: SeedContext,
  watched: Watched,
  change: Partial<Generation>,
): PlannedScenario | undefined {
  const sameCluster = { stated: setupOf(plan, watched), defaultOptions: true };
  return ifValid(() => swarmScenario(plan, job, protocols, { ...sameCluster, ...change }));
}

/** The scenario, unless its generator reports that it allows no long faults. */
export const ifAllowed = (scenario: PlannedScenario | undefined): PlannedScenario | undefined =>
  scenario?.generated?.allowsLongFaults ? scenario : undefined;

/**
 * For a hunt of a written scenario: one outage replaces the random faults, and the run grows by the outage's length.
 * Undefined if no outage is allowed, or if the protocol would guarantee less with it than without it.
 * `leaderFault` is a kind of fault. If it is given, the outage is that fault on the leader.
 */
export function withOutage(
  { plan, job, protocols }: SeedContext,
  watched: Watched,
  outageMs: number,
  dice: Dice,
  leaderFault?: string,
): Scenario | undefined {
  const { protocol, source } = watched.scenario;
  const original: SwarmData = readData(source);
  // `source` has the faults that the seed generated. Go back to those that the user wrote, including `random`.
  const stated = { ...original, faults: statedIn(plan).faults ?? [] };
  const data =
    leaderFault === undefined
      ? withLongOutage(stated, watched.scenario, outageMs, dice)
      : withLeaderOutage(stated, watched.scenario, { kind: leaderFault, outageMs }, dice);
  if (data === undefined) return undefined;

  const { expect } = planChecks({ purpose: "longOutage", scenario: watched.scenario });
  // The outage must not cost the run any of the protocol's guarantees.
  const guaranteed = guaranteesOf(protocol, data);
  if (Object.keys(guaranteesOf(protocol, original)).some((name) => !(name in guaranteed))) return undefined;

  const text = JSON.stringify({ ...data, expect: original.expect && { invariants: true, ...expect } });
  return load({ text, file: plan.file, protocols }, { seed: job.seed, mutant: plan.mutant });
}
