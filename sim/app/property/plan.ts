/** A property's settings, and the plan of its hunt. */
import type { Recipes } from "../../campaign/arbitraries/recipes.ts";
import type { CampaignPlan } from "../../campaign/jobs/job.ts";
import type { ScenarioData } from "../../campaign/shrink/data.ts";
import { DEFAULT_BUDGET } from "../../campaign/swarm/plan.ts";
import type { AnyProtocol, Invariant } from "../../protocol.ts";
import { isAsynchronous } from "../../protocol/variants/claims.ts";
import type { Guard } from "../../run/drive.ts";
import type { Registry } from "../../scenario/load.ts";

/** The arguments of `assertProperty`, checked and with their defaults. */
export interface Property {
  readonly protocol: AnyProtocol;
  readonly isBundled: boolean;
  readonly invariants: readonly Invariant[] | undefined;
  /** The protocol by its name, with the invariants attached. */
  readonly registry: Registry;
  /** Generates the scenario of each seed. */
  readonly recipes: Recipes;
  /** The folder for a failure's files. */
  readonly out: string;
  readonly takesWalks: boolean;
  /** Whether the test turned walks off. Otherwise a protocol that depends on time gets aimed walks. */
  readonly skipsWalks: boolean;
  /** The budget of further walks after the last run. */
  readonly walkSteps?: number | undefined;
  /** Whether the user's invariants are tried on damaged states. */
  readonly probes: boolean;
  /** True: it has only the seeds' own runs, and plain walks if `takesWalks` says so. */
  readonly isBasic: boolean;
  readonly longFaults: CampaignPlan["longFaults"];
  readonly tolerated: boolean | undefined;
  /** The parts of the default search that other options rule out, with the reason. */
  readonly omission?: string | undefined;
  /** Whether the test asked for runs without faults. */
  readonly isFaultFree: boolean;
  readonly signal: AbortSignal | undefined;
  /** A test runner's timeout cannot interrupt synchronous code, so all of it runs under such a guard. */
  guardWith(limitMs: number): Guard;
  readonly showsProgress: boolean;
  /** Whether the test chose the cluster. */
  readonly hasOwnNodes: boolean;
  /** The user's `expect`, which adds to the protocol's guarantees. */
  readonly expect: object | undefined;
  /** A scenario's text for the command line, where its protocol's name may mean another protocol. */
  fileText(data: ScenarioData): string;
}

export const MAX_STEPS = 20_000_000;

/** The part of the plan that does not depend on the seed. `planOfSeed` adds the seed's cluster size and options. */
export function planOf(property: Property): CampaignPlan {
  const { protocol, invariants, recipes, expect, hasOwnNodes, isBasic, tolerated } = property;
  const names = invariants?.map(({ name }) => name);
  // `belowLeast` explains why no smaller cluster was tried, which matters only if the search chose the sizes.
  const profile = hasOwnNodes ? { ...recipes.profile, belowLeast: undefined } : recipes.profile;
  return {
    text: JSON.stringify({ version: 1, protocol: protocol.name, invariants: names, expect: expect && {} }),
    file: "scenario",
    overrides: [],
    mostEvents: MAX_STEPS,
    budget: DEFAULT_BUDGET,
    ...(property.takesWalks && { walks: { isAsynchronous: isAsynchronous(protocol) } }),
    ...(property.skipsWalks && { skipsWalks: true }),
    ...(isBasic
      ? { swarm: { profile }, isBasic: true }
      : { swarm: { profile, tolerated }, longFaults: property.longFaults, basicFaults: true }),
  };
}
