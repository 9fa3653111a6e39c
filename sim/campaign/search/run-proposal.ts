/** The one function that runs a proposed scenario. */
import { SlowRunError } from "../../run/driving/patience.ts";
import type { RunOptions } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { withDropped } from "../checks/plan.ts";
import { branchOf } from "../jobs/branches.ts";
import { FULL_RUN, leanOptions, NOTHING, runScenario, type RunSummary } from "../jobs/outcome.ts";
import { readData, writeData } from "../shrink/data.ts";
import type { Proposal } from "./proposer.ts";
import type { SeedContext } from "../jobs/outcome.ts";

/** Undefined if the proposal has no valid scenario. */
export function runProposal(seed: SeedContext, proposal: Proposal): RunSummary | undefined {
  const quickRun = proposal.quick && runForm(seed, proposal.quick, { ...proposal, isFull: false });
  if (quickRun?.kind === "pass" || quickRun?.kind === "endless") return quickRun;

  // A missed short deadline proves nothing, so the real deadlines decide.
  const scenario = proposal.scenario();
  const run = scenario && runForm(seed, scenario, proposal);
  return run && withText(run, scenario);
}

function runForm(seed: SeedContext, scenario: Scenario, proposal: Proposal): RunSummary | undefined {
  const mostEvents = Math.min(seed.plan.mostEvents, Math.ceil(proposal.mostEvents ?? Infinity));
  const plan = { ...withDropped(seed.plan, proposal.dropped ?? []), mostEvents };

  const options = proposal.isFull ? FULL_RUN : leanOptions(seed);
  const savedBoots = plan.savesBoots && !proposal.isFull && { onSavedBoot: () => undefined };
  const run = (programs?: RunOptions["programs"]): RunSummary =>
    runScenario({ ...seed, plan }, scenario, { ...options, programs: programs && { ...programs, ...savedBoots } });

  try {
    const mayUseSnapshots = !proposal.isFull && scenario.world.bootSeed !== undefined;
    return (mayUseSnapshots ? branchOf(run).result : undefined) ?? run();
  } catch (error) {
    // A run that is too slow must not take the verdict from the seed's own run.
    if (error instanceof SlowRunError) return { ...NOTHING, kind: "endless" };
    if (proposal.ignoresErrors) return undefined;
    throw error;
  }
}

/** Gives each failure the scenario's text, because the seed alone does not reproduce this run. */
export function withText(run: RunSummary, { source }: Scenario): RunSummary {
  return { ...run, failures: run.failures.map((failure) => ({ walked: writeData(readData(source)), ...failure })) };
}
