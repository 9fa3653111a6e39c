/**
 * The job `run`, without files. The command line, the library and the browser share it:
 *
 *     command line ─┐
 *     library ──────┼─▶ loadText ──▶ runScenario ──▶ runOnce ──▶ drive, review ──▶ a typed result
 *     browser ──────┘
 *
 * 1. `runAndReport` (`cli/run/scenario.ts`) turns flags into settings, and the terminal and Ctrl-C into a `Caller`. It
 *    calls `run` (`run.node.ts`), which adds the files to steps 3 and 4.
 * 2. `loadScenario` (`app/load`) finds the text and the user's modules. The library and the browser already have both.
 *    `loadText` (`app/load/loaded.ts`) passes them to `load` (`scenario/load.ts`), which parses the scenario.
 *    `scenario/derived.ts` lists the keys that a derived scenario drops.
 * 3. `runScenario` says which runs the scenario needs. Most need one, and `second-runs.ts` has the exceptions.
 * 4. `runOnce` does each run. `drive` (`run/drive.ts`) constructs the `Run` and advances it in slices, under the limit on
 *    events, the guard against endless handlers, and aborts. `review` (`run/run.ts`) checks it.
 * 5. `cli/run/report.ts` prints the result.
 *
 * `runScenario`, `runOnce` and `drive` are generators, so a caller chooses only the limits and how to wait. `runAlone`
 * does not wait, for the library (`library.ts`) and the browser (`viz/workerRun.ts`). The command line's `simulate`
 * serves the event loop between slices. The browser shows the scenario's own run first, and passes its result to
 * `runScenario` later, in `withFix` (`viz/worker/tasks.ts`).
 */
import { withOmittedChecks } from "../../campaign/checks/account.ts";
import { DEFAULT_HANDLER_LIMIT_MS, watchdog } from "../../campaign/workers/watchdog.ts";
import { formatCount } from "../../explain/index.ts";
import { complete } from "../../platform/generators.ts";
import { drive, driveNow, type Driven, type Driving } from "../../run/drive.ts";
import type { RunOptions } from "../../run/options.ts";
import { review, type Run, type RunOutcome } from "../../run/run.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { addSecondRuns, type CombinedResult, type FinishedRun, type NeededRun } from "./second-runs.ts";
import { DIAGNOSING_OBSERVERS } from "../../diagnose/observers.ts";

export interface Completed<Ran> extends CombinedResult {
  /** The run of the scenario as it is written. */
  // oxlint-disable-next-line id-denylist
  readonly own: Ran;
}

/** Yields each run that the scenario needs. The caller does that run, and passes it back to the generator. */
export function* runScenario<Ran extends FinishedRun>(scenario: Scenario): Generator<NeededRun, Completed<Ran>, Ran> {
  const mainRun = yield { scenario, role: "own" };
  const combined = yield* addSecondRuns(scenario, mainRun.result);
  // oxlint-disable-next-line id-denylist
  return { own: mainRun, ...combined };
}

/**
 * Does one run and checks it. It yields between slices, and returns undefined only if `limits.isAbandoned` ended it.
 * `onEnd` is called before the checks, and also if the run throws.
 */
export function* runOnce(
  scenario: Scenario,
  options: RunOptions,
  limits: Driving,
  onEnd?: () => void,
): Generator<Run, RunOutcome | undefined, void> {
  const fullOptions = options.runsControls ? { ...options, control: controlRunner(limits) } : options;
  let driven: Driven;
  try {
    driven = yield* drive(scenario, DIAGNOSING_OBSERVERS, fullOptions, limits);
  } finally {
    onEnd?.();
  }
  if (driven.isAbandoned) return undefined;

  const outcome = review(driven.run);
  // A copy would evaluate the outcome's lazy getters.
  return Object.assign(outcome, { result: withOmittedChecks(driven.run, outcome) });
}

/**
 * Returns the function that does a control run: the scenario without one of its faults (see `observe/clients/controls.ts`). That
 * function returns undefined if the control run does not finish.
 */
function controlRunner({ guard }: Driving): RunOptions["control"] {
  return (scenario, mostSteps, measure) => {
    try {
      const { run } = driveNow(
        scenario,
        DIAGNOSING_OBSERVERS,
        { purpose: "control", ...(measure && { measure }) },
        { guard, mostSteps },
      );
      run.end();
      // Some metrics are derived only when a run is checked.
      if (run.isOver && measure !== undefined) run.judge();
      return run.isOver ? run : undefined;
    } catch {
      // A handler may hang or make a forbidden call only without a fault. That must not change this run's verdict.
      return undefined;
    }
  };
}

export interface RunLimits {
  /** A run with more events is aborted. Default: no limit. */
  readonly mostEvents?: number;
  readonly onProgress?: (run: Run) => void;
}

/** `runOnce` without a pause, for the library and the browser. */
export function runAlone(
  scenario: Scenario,
  options: RunOptions = { purpose: "report" },
  limits: RunLimits = {},
): RunOutcome {
  const slices = runOnce(scenario, options, embeddedLimits(scenario, limits.mostEvents));
  // These limits have no `isAbandoned`, so there is always an outcome.
  return complete(slices, (run) => limits.onProgress?.(run))!;
}

/** The limits of the library and the browser, which have no flags. */
export function embeddedLimits({ protocol }: Scenario, mostEvents = Infinity): Driving {
  return {
    mostSteps: mostEvents,
    abortReason: (steps) =>
      steps < mostEvents ? undefined : `it exceeded the limit of ${formatCount(mostEvents)} events`,
    guard: isAsyncNode(protocol) ? asyncNodeGuard : undefined,
    trustsStart: true,
  };
}

/** The bundle's loop guards stop most endless loops. This stops the others, such as a runaway regular expression. */
const asyncNodeGuard = watchdog(DEFAULT_HANDLER_LIMIT_MS);
