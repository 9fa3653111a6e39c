/**
 * Decides whether the violation that ended a seed's search counts. To reach bugs cheaply, a hunt shortens long durations,
 * and a correct protocol may fail with those (`real-timing.ts`). The search has already discarded any failure that a heavy
 * load explains (`overload.ts`).
 */
import { withChecksOf } from "../../checks/account.ts";
import { swarmScenario } from "../../swarm/plan.ts";
import type { SeedOutcome } from "../fold.ts";
import type { SeedContext } from "../../jobs/outcome.ts";
import { withText } from "../run-proposal.ts";
import { searchSeed } from "../scheduler.ts";
import { followLead, leadIn } from "./real-timing.ts";
import { REAL_TIMING } from "./slower-worlds.ts";

/** The seed's final outcome. It has a failure only if that was confirmed. */
export function confirm(seed: SeedContext, outcome: SeedOutcome): SeedOutcome {
  const lead = leadIn(seed, outcome);
  if (lead === undefined) return outcome;

  // A lead is a failure with shortened durations. The job is searched once more with the real ones, because its faults
  // and checks depend on them.
  const { plan, job, protocols } = seed;
  const realSeed = { ...seed, plan: { ...plan, swarm: { ...plan.swarm!, hasRealTiming: true } } };
  const repeated = searchSeed(realSeed);
  const real = withChecksOf(repeated, REAL_TIMING, repeated);

  if (real.kind === "fail") {
    return real.failures[0]?.minimal ? real : withText(real, swarmScenario(realSeed.plan, job, protocols));
  }

  // The check of a journal repeats the seed's original run. So that run keeps its digest, unless it is what failed.
  const { kind, digest, message } = outcome.violation?.before ?? real;
  return followLead(seed, lead, { ...real, kind, digest, message });
}
