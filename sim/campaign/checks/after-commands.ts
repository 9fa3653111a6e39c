/**
 * A run whose commands name many nodes has no checks of liveness, in case they removed those nodes. It is repeated with
 * the checks, and a failure counts if every node was seen to remain a member. Journals rely on the seed's own scenario,
 * so that stays as it is.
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

/** `own` is the run's outcome without those checks. */
export function withChecksAfterCommands({ plan, job, means, change, run }: CommandedRun, own: RunOutcome): RunOutcome {
  if (plan.swarm === undefined || job.isAsWritten || own.kind !== "pass" || !own.checkGaps?.some(isRemoval)) return own;
  // `change` may be that of a quick form, whose shortened deadlines must not decide a failure.
  const checked = (isQuick: boolean) =>
    swarmScenario(plan, job, means.protocols, isQuick, { ...change, isQuick, observesRemovals: true });
  try {
    const quick = checked(true);
    if (quick.generated!.gaps.some(isRemoval)) return own;
    const early = run(quick, false);
    if (early.kind === "pass") return withChecksFrom(early, own);
    const scenario = checked(false);
    const outcome = run(scenario, true);
    if (outcome.kind !== "fail") return outcome.kind === "pass" ? withChecksFrom(outcome, own) : own;
    const names = outcome.failures.map(({ name }) => name);
    const hasDiverged = names.includes("converged") && keepsAllMembers(scenario, means);
    const failures = outcome.failures.filter(({ name }) => (name === "converged" ? hasDiverged : !isLiveness(name)));
    const walked = writeData(readData(scenario.source));
    if (failures.length > 0) return { ...outcome, failures: failures.map((one) => ({ ...one, walked })) };
    const excused = (gap: CheckGap): CheckGap =>
      isRemoval(gap) && names.includes(gap.name) ? { ...gap, reason: "failedAfterCommands" } : gap;
    return { ...own, checkGaps: own.checkGaps.map(excused) };
  } catch (error) {
    // The settings that a user holds fixed may leave no time for the checks.
    if (error instanceof SlowRunError || error instanceof InputError) return own;
    throw error;
  }
}

function withChecksFrom({ checked = [], checkGaps = [] }: RunOutcome, own: RunOutcome): RunOutcome {
  const { checkGaps: ownGaps = [], checked: ownChecks = [] } = own;
  const wasSkipped = (name: string): boolean => ownGaps.some((gap) => isRemoval(gap) && gap.name === name);
  return {
    ...own,
    checked: [...ownChecks, ...checked.filter(wasSkipped)],
    checkGaps: [...ownGaps.filter((gap) => !isRemoval(gap)), ...checkGaps.filter(({ name }) => wasSkipped(name))],
  };
}

/** Repeats the run, and watches the second half of the time in which its replicas had to converge. */
function keepsAllMembers(scenario: PlannedScenario, { guard }: Means): boolean {
  const { protocol, world, generated } = scenario;
  const fromNs = world.duration - ms(withinMs(generated!.data.expect ?? {}, "converged")) / 2;
  const contacts = new Contacts();
  const causedByTimers = new Set<number>();
  const event = ({ id, kind, time, cause, node, peer }: TraceEvent): void => {
    if (time < fromNs) return;
    const isFromTimer = kind === "timer" || causedByTimers.has(cause);
    if (kind !== "send" && isFromTimer) causedByTimers.add(id);
    if (kind === "send" && node !== peer && Math.max(node, peer) < world.nodes.length)
      contacts.add(node, peer, isFromTimer);
  };
  const { run } = driveNow(scenario, OBSERVERS, { purpose: "measurement", sinks: [{ event }] }, { guard });
  const writes = run.finish().history.filter(({ f }) => !isReadOnly(f));
  const last = writes.findLast(({ type }) => type === "invoke");
  const acceptsWrites = (): boolean =>
    (last?.time ?? 0) > ms(generated!.faultsUntilMs) &&
    writes.findLast(({ process }) => process === last!.process)!.type === "ok";
  const probe = world.workload.clients > 0 ? acceptsWrites : undefined;
  const { nodes } = run.world;
  const actors = nodes.flatMap(({ acting }) => acting ?? []);
  return actors.length === nodes.length && withoutMachine(() => contacts.areAllMembers(protocol, actors, probe));
}
