/**
 * Reruns the scenario in which a hunt found a failure: to confirm it, to get the servers' versions, or without faults.
 * The runs do not block this thread, so it still handles the workers' messages and Ctrl-C.
 */
import { firstFailing, isAlike, type FaultFree, type FaultFreeRun } from "../../campaign/hunt/fault-free.ts";
import type { FoundFailure } from "../../campaign/hunt/tally.ts";
import type { Failure, Outcome } from "../../campaign/jobs/job.ts";
import type { Trials } from "../../campaign/shrink/trial.ts";
import { hasRealPrograms } from "../../scenario/services/real-programs.ts";
import { startRerun, type Rerun } from "../../services/cause/reruns/servers.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { nextTurn } from "../../platform/next-turn.ts";
import { drive } from "../../run/drive.ts";
import type { TraceEvent } from "../../trace/event.ts";
import { inTurns } from "../run/simulate.node.ts";
import { OBSERVERS } from "../../observe/index.ts";

/**
 * Runs a failure of real programs again from their boot, to see whether it repeats. Undefined if the scenario has no
 * real programs, or if the run is abandoned.
 */
export async function confirm(
  failingScenario: Scenario,
  failure: FoundFailure,
  isAbandoned: () => boolean,
): Promise<Rerun | undefined> {
  // Shrinking starts at the same time. Yield, so that it sends the workers their first candidates before this run.
  await nextTurn();
  if (!hasRealPrograms(failingScenario) || isAbandoned()) return undefined;
  const { options, finish } = startRerun(failingScenario, failure);
  const driven = await inTurns(drive(failingScenario, OBSERVERS, options, { isAbandoned }));
  return driven.isAbandoned ? undefined : finish(driven.run);
}

/**
 * Replaces `confirm` when shrinking continues from a file that a hunt has already confirmed. It only collects the
 * servers' versions, so it stops at the first successful operation.
 */
export async function versionsOnly(failingScenario: Scenario, failure: FoundFailure, isAbandoned: () => boolean) {
  await nextTurn();
  if (!hasRealPrograms(failingScenario) || isAbandoned()) return undefined;
  const { options, versions } = startRerun(failingScenario, failure);
  let hasStarted = false;
  const sinks = [...options.sinks, { event: ({ kind }: TraceEvent) => void (hasStarted ||= kind === "ok") }];
  await inTurns(
    drive(failingScenario, OBSERVERS, { ...options, sinks }, { isAbandoned: () => hasStarted || isAbandoned() }),
  );
  return { versions: [...versions], mismatch: undefined } satisfies Rerun;
}

/** The first of these runs that fails like the target, with as many runs at a time as there are workers. */
export function faultFreeIn(
  trials: Trials,
  runs: readonly FaultFreeRun[],
  target: Failure,
): Promise<FaultFree | undefined> {
  const started: Promise<Outcome>[] = [];
  return firstFailing(runs, async (run) => {
    const at = runs.indexOf(run);
    // Start this run and the next ones early, but read their outcomes in order.
    for (const upcoming of runs.slice(started.length, at + trials.width)) {
      const outcome = trials.run({ data: upcoming.data, target, isSearching: true, isControl: true });
      // Prevents an unhandled rejection, since a run that was started early may never be awaited.
      outcome.catch(() => undefined);
      started.push(outcome);
    }
    const { failures, events } = await (started[at] as Promise<Outcome>);
    return { isFailed: failures.some((failure) => isAlike(failure, target)), events };
  });
}
