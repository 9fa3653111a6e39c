/**
 * Checks liveness in a hunt's runs whose commands may have removed nodes from the cluster. A *command* is an operation
 * of the protocol that a fault invokes, such as removing a member.
 *
 * A removed node need not converge, so a run whose commands name many nodes skips the liveness checks. It records each
 * as a *gap* (a skipped check) with the reason "removal". If that run passes, it is repeated here with the checks:
 * first with short deadlines (the *quick* form), and then, unless that passes, with the full ones. Divergence counts
 * as a failure only if every node is seen to remain a member.
 *
 * The scenario that the seed generates is not changed, because journals rely on it.
 */
import type { CheckGap } from "../../explain/remarks/checks.ts";
import { ms } from "../../kernel/time.ts";
import { withoutMachine } from "../../platform/guard.ts";
import { driveNow } from "../../run/drive.ts";
import { SlowRunError } from "../../run/driving/patience.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { Contacts } from "../../walk/membership.ts";
import type { CampaignPlan, Job, Outcome } from "../jobs/job.ts";
import type { Means } from "../jobs/run-job.ts";
import { readData, writeData } from "../shrink/data.ts";
import { swarmScenario, type PlannedScenario } from "../swarm/plan.ts";
import { withinMs } from "../swarm/timeline.ts";
import { isLiveness } from "./generated.ts";
import { isReadOnly } from "../../metrics/operations.ts";
import { InputError } from "../../scenario/reading/diagnostics.ts";
import { OBSERVERS } from "../../observe/index.ts";

type RunOutcome = Omit<Outcome, "index" | "seed">;

const isRemoval = ({ reason }: CheckGap): boolean => reason === "removal";

interface CommandedRun extends Pick<PlannedScenario, "change"> {
  readonly plan: CampaignPlan;
  readonly job: Job;
  readonly means: Means;
  run(scenario: Scenario, isFull: boolean): RunOutcome;
}

/**
 * Repeats a run with the liveness checks, and returns the outcome to report. `original` is the outcome without
 * those checks. It is returned unchanged if it skipped none, or if the repetition cannot be made.
 */
export function withChecksAfterCommands(
  { plan, job, means, change, run }: CommandedRun,
  original: RunOutcome,
): RunOutcome {
  // `swarm` has the settings for generating random faults. An `isAsWritten` job runs the scenario without them.
  if (plan.swarm === undefined || job.isAsWritten) return original;
  if (original.kind !== "pass" || !original.checkGaps?.some(isRemoval)) return original;

  // `change` may be that of a quick form, whose shortened deadlines must not decide a failure.
  const scenarioWithChecks = (isQuick: boolean) =>
    swarmScenario(plan, job, means.protocols, isQuick, { ...change, isQuick, observesRemovals: true });
  try {
    const quick = scenarioWithChecks(true);
    if (quick.generated!.gaps.some(isRemoval)) return original;
    const quickOutcome = run(quick, false);
    if (quickOutcome.kind === "pass") return withChecksFrom(quickOutcome, original);

    const scenario = scenarioWithChecks(false);
    const outcome = run(scenario, true);
    if (outcome.kind === "pass") return withChecksFrom(outcome, original);
    if (outcome.kind !== "fail") return original;

    // Keep the safety failures. Of the liveness failures keep only divergence, and only if no node was removed.
    const names = outcome.failures.map(({ name }) => name);
    const hasDiverged = names.includes("converged") && keepsAllMembers(scenario, means);
    const failures = outcome.failures.filter(({ name }) => (name === "converged" ? hasDiverged : !isLiveness(name)));
    // A failure carries the text of the repeated scenario in `walked`, because the seed alone generates the
    // original.
    const walked = writeData(readData(scenario.source));
    if (failures.length > 0) return { ...outcome, failures: failures.map((failure) => ({ ...failure, walked })) };

    // Only liveness failed, which a removal may explain. The run still passes, and its gaps say what happened.
    const explainGap = (gap: CheckGap): CheckGap =>
      isRemoval(gap) && names.includes(gap.name) ? { ...gap, reason: "failedAfterCommands" } : gap;
    return { ...original, checkGaps: original.checkGaps.map(explainGap) };
  } catch (error) {
    // The settings that a user holds fixed may leave no time for the checks.
    if (error instanceof SlowRunError || error instanceof InputError) return original;
    throw error;
  }
}

/** Adds the repeated run's results for the checks that the original run skipped. */
function withChecksFrom({ checked = [], checkGaps = [] }: RunOutcome, original: RunOutcome): RunOutcome {
  const { checkGaps: originalGaps = [], checked: originalChecks = [] } = original;
  const wasSkipped = (name: string): boolean => originalGaps.some((gap) => isRemoval(gap) && gap.name === name);
  return {
    ...original,
    checked: [...originalChecks, ...checked.filter(wasSkipped)],
    checkGaps: [...originalGaps.filter((gap) => !isRemoval(gap)), ...checkGaps.filter(({ name }) => wasSkipped(name))],
  };
}

/** Whether every node is still a member. Repeats the run, and watches the second half of its time to converge. */
function keepsAllMembers(scenario: PlannedScenario, { guard }: Means): boolean {
  const { protocol, world, generated } = scenario;
  const fromNs = world.duration - ms(withinMs(generated!.data.expect ?? {}, "converged")) / 2;
  // Record which nodes send to which, and whether a timer caused the message.
  const contacts = new Contacts();
  const causedByTimers = new Set<number>();
  const event = ({ id, kind, time, cause, node, peer }: TraceEvent): void => {
    if (time < fromNs) return;
    const isFromTimer = kind === "timer" || causedByTimers.has(cause);
    if (kind !== "send" && isFromTimer) causedByTimers.add(id);
    const isBetweenNodes = kind === "send" && node !== peer && Math.max(node, peer) < world.nodes.length;
    if (isBetweenNodes) contacts.add(node, peer, isFromTimer);
  };

  const options = { purpose: "measurement", returnsHistory: true, sinks: [{ event }] } as const;
  const { run } = driveNow(scenario, OBSERVERS, options, { guard });
  const writes = run.finish().history.filter(({ f }) => !isReadOnly(f));
  const lastWrite = writes.findLast(({ type }) => type === "invoke");
  // Whether the last write began after the faults, and succeeded.
  const acceptsWrites = (): boolean =>
    (lastWrite?.time ?? 0) > ms(generated!.faultsUntilMs) &&
    writes.findLast(({ process }) => process === lastWrite!.process)!.type === "ok";
  const writeCheck = world.workload.clients > 0 ? acceptsWrites : undefined;

  const { nodes } = run.world;
  const actors = nodes.flatMap(({ acting }) => acting ?? []);
  return actors.length === nodes.length && withoutMachine(() => contacts.areAllMembers(protocol, actors, writeCheck));
}
