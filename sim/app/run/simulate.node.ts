/** One simulated run beside an event loop: within a budget, with progress, and open to Ctrl-C. */
import type { Caller } from "../caller.ts";
import { located, type OwnModules } from "../load/loaded.ts";
import { Spending, type Budget } from "./budget.node.ts";
import { Progress } from "./progress.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { UsageError } from "../../input/usage-error.ts";
import { restoreMachine } from "../../platform/guard.ts";
import { nextTurn } from "../../platform/next-turn.ts";
import { drive, type Driven, type Driving } from "../../run/drive.ts";
import type { RunOptions } from "../../run/options.ts";
import { review, type Run, type RunOutcome } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { hasRealPrograms } from "../../scenario/services/real-programs.ts";

/** `drive`, with a turn of the event loop after each slice. */
export async function driveInTurns(
  scenario: Scenario,
  options: RunOptions,
  driving: Driving,
  onProgress?: (run: Run) => void,
): Promise<Driven> {
  const slices = drive(scenario, options, driving);
  for (let slice = slices.next(); ; slice = slices.next()) {
    if (slice.done === true) return slice.value;
    onProgress?.(slice.value);
    await nextTurn();
  }
}

/**
 * A run that was interrupted or aborted says so in its result. Throws a UsageError if a handler does not return, and an
 * InputError at the line where a user's module makes a forbidden call.
 */
export async function simulate(
  { scenario, ...modules }: Partial<OwnModules> & { readonly scenario: Scenario },
  options: RunOptions,
  budget: Budget,
  caller: Pick<Caller, "progress" | "onInterrupt">,
): Promise<RunOutcome> {
  const spending = new Spending(budget);
  let isInterrupted = false;
  const driving: Driving = {
    mostSteps: budget.mostEvents,
    guard: watchdog(budget.stallMs, (place) => endStalled(budget, place)),
    trustsStart: scenario.deployment !== undefined || hasRealPrograms(scenario),
    abortReason: (steps) => spending.exceeded(steps),
    isInterrupted: () => isInterrupted,
  };
  let progress: Progress | undefined;
  const release = caller.onInterrupt(() => (isInterrupted = true));
  try {
    const driven = driveInTurns(scenario, options, driving, (run) => (progress ??= new Progress(run, caller)).show());
    const { run } = await driven.finally(() => {
      progress?.clear();
      release();
    });
    return review(run);
  } catch (error) {
    throw located(error, modules) ?? error;
  }
}

function endStalled({ stallMs }: Budget, whereabouts: string): never {
  restoreMachine();
  throw new UsageError(
    `a handler did not return within ${stallMs / 1000}s: ${whereabouts}`,
    "Look for an endless loop. If the handler is only slow, raise the limit with --run-timeout.",
  );
}
