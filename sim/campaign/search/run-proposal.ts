/**
 * The one function that runs a proposed scenario. Two things make such a run cheap:
 *
 * - Its *quick* form, with shorter deadlines, runs first. Most runs pass that, and need no more time.
 * - Unless the proposal wants a *full* run, it is *lean*: it skips the trace, and the metrics that no check reads.
 */
import { SlowRunError } from "../../run/driving/patience.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { withDropped } from "../checks/plan.ts";
import { branchOf, type Attempt } from "../jobs/branches.ts";
import { FULL_RUN, leanOptions, NOTHING, runScenario, type RunSummary, type SeedContext } from "../jobs/outcome.ts";
import { isSafetyCheck } from "../safety.ts";
import { readData, writeData } from "../shrink/data.ts";
import type { Proposal } from "./proposer.ts";

/** Undefined if there was no run, because the proposal has no valid scenario. */
export function runProposal(seed: SeedContext, proposal: Proposal): RunSummary | undefined {
  const limited = withLimitsOf(proposal, seed);
  try {
    return runForms(limited, proposal);
  } catch (error) {
    // A run that is too slow must not take the verdict from the seed's own run.
    if (error instanceof SlowRunError) return { ...NOTHING, kind: "endless" };
    if (proposal.ignoresErrors) return { ...NOTHING, kind: "error" };
    throw error;
  }
}

function withLimitsOf({ mostEvents = Infinity, dropped = [] }: Proposal, seed: SeedContext): SeedContext {
  const plan = withDropped(seed.plan, dropped);
  return { ...seed, plan: { ...plan, mostEvents: Math.min(plan.mostEvents, Math.ceil(mostEvents)) } };
}

function runForms(seed: SeedContext, proposal: Proposal): RunSummary | undefined {
  const { quick } = proposal;
  if (quick === undefined) return runWhole(seed, proposal);

  // A run that did not end would not end with longer deadlines either.
  const quickRun = runLean(seed, quick);
  if (quickRun.kind === "pass" || quickRun.kind === "endless") return quickRun;

  const wholeRun = runWhole(seed, proposal);
  if (wholeRun?.kind === "fail") return wholeRun;

  // A missed short deadline proves nothing, but a violation of safety counts in either form.
  const failures = quickRun.failures.filter(({ name }) => isSafetyCheck(name, quick));
  return failures.length === 0 ? wholeRun : withText({ ...quickRun, failures }, quick);
}

function runWhole(seed: SeedContext, proposal: Proposal): RunSummary | undefined {
  const scenario = proposal.scenario();
  if (scenario === undefined) return undefined;

  const run = proposal.isFull ? runScenario(seed, scenario, FULL_RUN) : runLean(seed, scenario);
  return withText(run, scenario);
}

/** Real programs resume from a snapshot if their runs share a boot (`jobs/branches.ts`). */
function runLean(seed: SeedContext, scenario: Scenario): RunSummary {
  const options = leanOptions(seed);
  if (scenario.world.bootSeed === undefined) return runScenario(seed, scenario, options);

  const savedBoots = seed.plan.savesBoots ? { onSavedBoot: () => undefined } : {};
  const fromSnapshot: Attempt = (programs) =>
    runScenario(seed, scenario, { ...options, programs: { ...programs, ...savedBoots } });

  // A run from a snapshot has no result if it threw, and the snapshot may be the cause.
  return branchOf(fromSnapshot).result ?? runScenario(seed, scenario, options);
}

/** Gives each failure the scenario's text, because the seed alone does not reproduce this run. */
export function withText(run: RunSummary, { source }: Scenario): RunSummary {
  return { ...run, failures: run.failures.map((failure) => ({ walked: writeData(readData(source)), ...failure })) };
}
