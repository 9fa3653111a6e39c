/**
 * A range is a part of the space of scenarios that the seeds' own seldom reach, such as a dense load. It generates the
 * seed's scenario again with a change. `Generation` (`../../swarm/generate.ts`) lists what a change can set.
 * `table.ts` lists the ranges, and shows how to add one.
 */
import { ifValid } from "../../long-faults/scenarios.ts";
import type { Generation } from "../../swarm/generate.ts";
import { swarmScenario } from "../../swarm/plan.ts";
import type { RangeCost } from "../budget/ranges.ts";
import { inBothForms, type Proposal, type Proposals, type Turn } from "../proposer.ts";
import type { HuntSetup } from "../../jobs/job.ts";
import type { SeedContext } from "../../jobs/outcome.ts";

export interface RangeTurn extends Turn {
  /** It counts this range's turns in the hunt, from 1. */
  readonly number: number;
}

export interface Range extends RangeCost {
  /** The name under which its proposals count. */
  readonly name: string;
  /** If it is set, "Not tested" lists the range under this title in a hunt that never ran it. */
  readonly title?: string;
  /** Whether the protocol's contract and the user's settings allow it. `plan.swarm` is set in a hunt of a protocol. */
  applies(hunt: HuntSetup): boolean;
  propose(turn: RangeTurn): Proposals;
}

/** The seed's generated scenario, with a change. It has no run if the protocol rejects the result. */
export function generatedWith({ plan, job, protocols }: SeedContext, change: Partial<Generation>): Proposal {
  return inBothForms((isQuick) => ifValid(() => swarmScenario(plan, job, protocols, { ...change, isQuick })));
}
