/**
 * Confirms a violation under a load that may be too much for a correct design. A backlog explains a missed deadline, and
 * a violation of an invariant's `onEnd`, which assumes that the backlog is gone. It explains no violation of safety.
 *
 * So a failure that is only late gets a second run, which depends on the load:
 *
 * | load | second run | the failure counts if |
 * | --- | --- | --- |
 * | steady | four times the load, without faults | the cluster keeps up with that |
 * | dense | the same, until the replicas have stopped changing | they still differ |
 *
 * Otherwise the run is discarded, and the ledger says so.
 */
import { isLiveness } from "../../checks/generated.ts";
import type { Failure } from "../../jobs/job.ts";
import type { RunSummary, SeedContext } from "../../jobs/outcome.ts";
import { generationOf } from "../../swarm/plan.ts";
import { discarded, fold, type SeedOutcome } from "../fold.ts";
import type { HeavyLoad, Proposal } from "../proposer.ts";
import { runProposal } from "../run-proposal.ts";
import { untilReplicasSettle } from "./settling.ts";

/** The share of its operations that a cluster completes if it keeps up. Some are lost before it has a leader. */
const KEEPS_UP = 0.9;

/** The seed's outcome, with the run that decides in place of the one that failed. */
export function confirmUnderLoad(seed: SeedContext, failed: SeedOutcome): SeedOutcome {
  if (failed.violation === undefined) return failed;

  const { run, before, counting } = failed.violation;
  if (counting.load === undefined) return failed;

  const deciding = unsafePart(seed, run) ?? secondRun(seed, run, counting.load);
  return deciding === undefined ? discarded(before, counting.name, "overload") : fold(before, deciding, counting);
}

/** Undefined if it shows only an overload. */
function secondRun(seed: SeedContext, late: RunSummary, load: HeavyLoad): RunSummary | undefined {
  if (load.kind === "steady") return withControl(seed, late, load.control);

  if (!late.failures.some(isDivergence)) return undefined;
  const settled = runProposal(seed, { scenario: () => untilReplicasSettle(seed, load.scenario) });
  if (settled?.kind !== "fail") return settled;

  return unsafePart(seed, settled) ?? withOnly(settled, isDivergence);
}

function withControl(seed: SeedContext, late: RunSummary, proposal: Proposal): RunSummary | undefined {
  const control = runProposal(seed, proposal);
  if (control === undefined) return undefined;
  if (control.kind !== "pass") return unsafePart(seed, control);

  const { invoked = 0, answered = 0 } = control.operations ?? {};
  return answered >= KEEPS_UP * invoked ? late : undefined;
}

/** The run with only its violations of safety. Undefined if it has none. */
function unsafePart({ plan, protocols }: SeedContext, run: RunSummary): RunSummary | undefined {
  const { invariants = [] } = generationOf(plan, protocols).protocol;
  const loadEndNs = run.watched?.scenario.world.workload.until ?? 0;

  // An invariant may have other hooks too. `onEnd` is called after the load, at the run's last instant.
  const isOfOnEnd = ({ name }: Failure): boolean => {
    const hasOnEnd = invariants.some((invariant) => invariant.name === name && invariant.onEnd !== undefined);
    return hasOnEnd && run.virtualNs >= loadEndNs && run.violatedAtEnd?.includes(name) === true;
  };
  return withOnly(run, (failure) => !isLiveness(failure.name) && !isOfOnEnd(failure));
}

const isDivergence = ({ name, symptom }: Failure): boolean => name === "converged" && symptom === "diverged";

function withOnly(run: RunSummary, counts: (failure: Failure) => boolean): RunSummary | undefined {
  const failures = run.failures.filter(counts);
  return failures.length === 0 ? undefined : { ...run, failures };
}
