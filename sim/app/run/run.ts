/** `run` in the caller's own thread and without files, for the library and the browser. */
import { secondRuns, type Completed } from "./second-runs.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { formatCount } from "../../explain/index.ts";
import { restoreMachine } from "../../platform/guard.ts";
import { driveNow, type Driving } from "../../run/drive.ts";
import type { RunOptions } from "../../run/options.ts";
import { review, type Run, type RunOutcome } from "../../run/run.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { RunResult } from "../../scenario/outcome/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";

export interface RunLimits {
  /** A run with more events is aborted. Default: no limit. */
  readonly mostEvents?: number;
  readonly onProgress?: (run: Run) => void;
}

const STALL_MS = 30_000;

/** The bundle's loop guards stop most endless loops. This stops the others, such as a runaway regular expression. */
const asyncNodeGuard = watchdog(STALL_MS, (place) => {
  restoreMachine();
  throw new Error(
    `a node did not return to the event loop within ${STALL_MS / 1000}s: ${place}. Look for an endless loop.`,
  );
});

/** The scenario's own run. */
export function runAlone(scenario: Scenario, options: RunOptions = {}, limits: RunLimits = {}): RunOutcome {
  const { mostEvents = Infinity, onProgress } = limits;
  const driving: Driving = {
    mostSteps: mostEvents,
    abortReason: (steps) =>
      steps < mostEvents ? undefined : `it exceeded the limit of ${formatCount(mostEvents)} events`,
    guard: isAsyncNode(scenario.protocol) ? asyncNodeGuard : undefined,
    trustsStart: true,
  };
  return review(driveNow(scenario, options, driving, onProgress).run);
}

/** Adds the second runs to the result of the scenario's own. */
export function completeRun(scenario: Scenario, own: RunResult, limits?: RunLimits): Completed {
  const runs = secondRuns(scenario, own);
  let next = runs.next();
  while (next.done !== true) next = runs.next(runAlone(next.value.scenario, {}, limits).result);
  return next.value;
}
