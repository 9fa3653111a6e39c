/** A hunt of programs that are slow to boot repeats the workload, under further faults, several times in each boot. */
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { restoreMachine } from "../../run/guard.ts";
import { programLimits } from "../../run/program-limits.ts";
import { Run } from "../../run/run.ts";
import { isForbidden } from "../../runtime/forbidden.ts";
import type { Override } from "../../scenario/reading/overrides.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { formatDuration } from "../../scenario/values/quantities.ts";
import { UsageError } from "../exit.ts";

const MAX_AUTOMATIC_ROUNDS = 8;
/**
 * A virtual second of the workload costs about as much CPU time as a boot with this many system calls. Calls are
 * counted, and not seconds, so that a seed is the same run on every machine.
 */
const BOOT_CALLS_PER_SECOND = 500;
/** The same for a test that starts a command for each call. */
const BOOT_CALLS_PER_SECOND_OF_COMMANDS = 10_000;
const STEPS = 20;

/** Runs until the test's `setup` has ended. That also runs the jobs, once for all workers. */
function callsToBoot(scenario: Scenario): number {
  const guard = watchdog(programLimits.cpuMs, () => {
    restoreMachine();
    throw new UsageError("the services did not finish starting", "Look for an endless loop, or raise --run-timeout.");
  });
  try {
    const run = new Run(scenario, { history: false, lean: true });
    const { supervisor } = run.world;
    const hasStarted = (): boolean => supervisor.notes.some(({ type }) => type === "passed" || type === "failed");
    while (!hasStarted() && guard(() => run.advance(STEPS), String));
    supervisor.finish();
    return supervisor.notes.reduce((sum, note) => sum + (note.type === "systemCalls" ? note.count : 0), 0);
  } catch (error) {
    // The hunt's first run reports it.
    if (isForbidden(error)) return 0;
    throw error;
  }
}

/** `given` is `--rounds`. A scripted workload or a scenario's own random faults would not fill a longer run. */
export function roundsOf(scenario: Scenario, given: number | undefined, isScripted: boolean): number {
  const { deployment, random, world } = scenario;
  const canRepeat = deployment?.test !== undefined && random === undefined && !isScripted;
  if (given !== undefined && given > 1 && !canRepeat)
    throw new UsageError("--rounds needs services with a test, and no `random` fault or scripted workload");
  if (given !== undefined || !canRepeat) return given ?? 1;
  if (!deployment.services.some(({ kind }) => kind === "command")) return 1;
  const perSecond = typeof deployment.test === "object" ? BOOT_CALLS_PER_SECOND_OF_COMMANDS : BOOT_CALLS_PER_SECOND;
  const rounds = Math.round(callsToBoot(scenario) / ((perSecond * world.workload.until) / 1e9));
  return Math.min(MAX_AUTOMATIC_ROUNDS, Math.max(1, rounds));
}

/** The time after the workload stays as long as it was. */
export function overridesForRounds({ world: { duration, workload } }: Scenario, rounds: number): Override[] {
  const addedNs = (rounds - 1) * workload.until;
  return [
    { path: "duration", value: formatDuration(duration + addedNs) },
    { path: "workload.until", value: formatDuration(workload.until + addedNs) },
  ];
}
