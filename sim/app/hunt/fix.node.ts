/**
 * A scenario that reproduces an outage may also state its fix. `run` checks that fix, so a hunt runs it once too. If
 * the fix fails, so does the hunt.
 */
import { errorMessage } from "../../text/errors.ts";
import type { PlannedHunt } from "./scenario-plan.ts";
import type { CampaignSettings } from "./settings.ts";
import { Spending, usualMemoryMiB } from "../run/budget.node.ts";
import { runOnce } from "../run/run.ts";
import { inTurns } from "../run/simulate.node.ts";
import { FAILED_FIX, writtenJob } from "../../campaign/hunt/as-written.ts";
import type { Failure, Outcome } from "../../campaign/jobs/job.ts";
import { withoutResult } from "../../campaign/jobs/outcome.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { remark } from "../../explain/remarks/remark.ts";
import type { ExpectationResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";

/**
 * Adds the fix's failures and remarks to `asWritten`, and returns it. That is the outcome of the scenario as the user
 * wrote it, without random faults, or undefined if that run has nothing to report.
 */
export async function withFixVerdict(
  asWritten: Outcome | undefined,
  { fix, firstSeed }: PlannedHunt,
  settings: CampaignSettings,
  isAbandoned: () => boolean,
): Promise<Outcome | undefined> {
  if (fix === undefined || isAbandoned()) return asWritten;
  const { failures = [], remarks = [] } = await judgeFix(fix, settings, isAbandoned);
  if (failures.length + remarks.length === 0) return asWritten;

  const known = asWritten ?? withoutResult(writtenJob(firstSeed), { kind: "pass" });
  const qualified = { ...known, remarks: [...(known.remarks ?? []), ...remarks] };
  if (failures.length === 0) return qualified;
  return { ...qualified, kind: "fail", failures: [...known.failures, ...failures], endsHunt: true };
}

function failureOfFix({ name, detail }: ExpectationResult): Failure {
  return { name, message: `With the fix: ${detail}`, shape: `${name} with the fix`, symptom: FAILED_FIX, event: -1 };
}

/** Runs the scenario with the fix. An error or an aborted run becomes a remark, not a failure. */
async function judgeFix(
  fix: Scenario,
  settings: CampaignSettings,
  isAbandoned: () => boolean,
): Promise<Partial<Pick<Outcome, "failures" | "remarks">>> {
  const { budget, mostEvents, stallMs } = settings;
  const spending = new Spending({ mostEvents, stallMs, memoryMiB: usualMemoryMiB() });
  const guard = watchdog(stallMs);
  const abortReason = (steps: number) => spending.exceeded(steps);
  try {
    const driving = { mostSteps: mostEvents, guard, abortReason, isAbandoned };
    const outcome = await inTurns(runOnce(fix, { purpose: "control", budget }, driving));
    if (outcome === undefined) return {};
    const { givenUp, expectations } = outcome.result;
    if (givenUp !== undefined) return { remarks: [remark("fix.aborted", "", { reason: givenUp })] };
    return {
      failures: expectations.filter(({ verdict }) => verdict === "fail").map(failureOfFix),
      remarks: expectations.flatMap(({ name, verdict }) => (verdict === "unknown" ? remark("fix.unknown", name) : [])),
    };
  } catch (error) {
    return { remarks: [remark("fix.aborted", "", { reason: errorMessage(error) })] };
  }
}
