/**
 * Gives each proposer its turn for one seed, runs what it proposes, and stops at the first violation.
 *
 *     bare sequences ──▶ the seed's own scenario ──▶ ranges ──▶ aimed walks ──▶ plain walks
 *
 * | proposer | what it proposes |
 * | --- | --- |
 * | bare sequences | a schedule in which a CRDT's updates and merges failed without a network |
 * | ranges | the seed's generated or written scenario with one unusual dimension, such as a dense load |
 * | aimed walks | a scenario whose faults were placed at the moments that a run produced |
 * | plain walks | a short random order of messages, timers and crashes |
 * | onward walks | in a hunt of an explicit schedule, only this: the schedule with further steps |
 * | services' | in a hunt of services, only this: an outage that outlasts a service's timer |
 *
 * The seed's own scenario is the same in every hunt, and its run shows the proposers which timers the protocol sets.
 * `budget/` says how many steps each of them gets. A new idea is seldom a new proposer: it is a range
 * (`ranges/table.ts`) or a move of the aimed walks (`../aim/moves/table.ts`).
 */
import type { HuntReport } from "../hunt/tally.ts";
import { NOTHING } from "../jobs/outcome.ts";
import { runOwnScenario } from "../jobs/own-run.ts";
import { huntingIn } from "../subject.ts";
import { confirmUnderLoad } from "./confirm/overload.ts";
import { withEnoughTime } from "./enough-time.ts";
import { fold, withEffort, type SeedOutcome } from "./fold.ts";
import type { HuntSetup } from "../jobs/job.ts";
import type { Omission, Proposals, Proposer } from "./proposer.ts";
import type { SeedContext } from "../jobs/outcome.ts";
import { aimedWalks } from "./proposers/aimed-walks.ts";
import { bareSequences } from "./proposers/bare-sequences.ts";
import { onwardWalks } from "./proposers/onward-walks.ts";
import { plainWalks } from "./proposers/plain-walks.ts";
import { ranges } from "./proposers/ranges.ts";
import { runProposal } from "./run-proposal.ts";

function proposersOf(hunt: HuntSetup): readonly Proposer[] {
  if (hunt.plan.isBasic) return [plainWalks];
  if (hunt.plan.continuesSchedule) return [onwardWalks];

  const ofSubject = huntingIn(hunt).proposer;
  return ofSubject === undefined ? [ranges, aimedWalks, plainWalks] : [ofSubject];
}

/** The seed's outcome. A failure in it still has to be confirmed with the real timing. */
export function searchSeed(seed: SeedContext): SeedOutcome {
  // Releases differ in their proposers, so the check of a journal repeats only the seed's own run.
  if (seed.job.recorded) return withEnoughTime(seed, runOwnScenario(seed));

  // A counterexample without a network is shorter than any other, so bare sequences come before the seed's own run.
  const bare = takeTurn(seed, bareSequences(seed), NOTHING);
  if (bare.kind === "fail") return bare;

  const ownRun = withEnoughTime(seed, runOwnScenario(seed));
  let outcome = ownRun;
  for (const proposer of proposersOf(seed)) {
    const mayGoOn = outcome.kind === "pass" || outcome.kind === "unknown";
    if (mayGoOn) outcome = takeTurn(seed, proposer.propose({ seed, ownRun }), outcome);
  }

  // A failure replaces the outcome, so what the bare sequences tried is added last.
  return withEffort(outcome, { counts: bare.operations, checkGaps: bare.checkGaps });
}

/** Runs each proposal, and passes the run back to its proposer. Returns the seed's outcome with those runs. */
function takeTurn(seed: SeedContext, proposals: Proposals, before: SeedOutcome): SeedOutcome {
  let outcome = before;
  let next = proposals.next();
  while (!next.done) {
    const proposal = next.value;
    const run = runProposal(seed, proposal);

    // A failure that an overload explains is discarded here, so that it does not end the search.
    if (proposal.countsAs !== undefined) outcome = confirmUnderLoad(seed, fold(outcome, run, proposal.countsAs));
    if (outcome.kind === "fail") return outcome;
    next = proposals.next(run);
  }

  // At its end, a proposer returns what else it did, such as the number of walks that it took.
  const efforts = next.value ?? [];
  return efforts.reduce(withEffort, outcome);
}

/** What the proposers could not do, or had no turn for. */
export function omissionsOf(hunt: HuntSetup, { searches = {} }: HuntReport): Omission[] {
  return proposersOf(hunt).flatMap((proposer) => proposer.omissions?.(hunt, Object.keys(searches)) ?? []);
}
