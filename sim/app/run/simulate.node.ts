/** One simulated run beside an event loop: within a budget, with progress, and open to Ctrl-C. */
import type { Caller } from "../caller.ts";
import { located, type OwnModules } from "../load/loaded.ts";
import { Spending, type Budget } from "./budget.node.ts";
import { Progress } from "./progress.ts";
import { runOnce } from "./run.ts";
import { handlerGuard } from "./handler-guard.node.ts";
import { completeAsync } from "../../platform/generators.ts";
import { nextTurn } from "../../platform/next-turn.ts";
import type { Driving } from "../../run/drive.ts";
import type { RunOptions } from "../../run/options.ts";
import type { Run, RunOutcome } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { hasRealPrograms } from "../../scenario/services/real-programs.ts";
import { secretSinks } from "../secrets/known.ts";

/** Runs a job of slices, such as `runOnce`, with a turn of the event loop after each. */
export const inTurns = <Result>(job: Generator<Run, Result, void>, onProgress?: (run: Run) => void): Promise<Result> =>
  completeAsync(job, (run) => {
    onProgress?.(run);
    return nextTurn();
  });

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
    guard: handlerGuard(budget, spending),
    trustsStart: scenario.deployment !== undefined || hasRealPrograms(scenario),
    abortReason: (steps) => spending.exceeded(steps),
    isInterrupted: () => isInterrupted,
  };
  let progress: Progress | undefined;
  const release = caller.onInterrupt(() => (isInterrupted = true));
  // The review may take long, so by then the progress line must be gone, and Ctrl-C must end the process.
  const onEnd = (): void => {
    progress?.clear();
    release();
  };
  try {
    const job = runOnce(scenario, withSecretSinks(scenario, options), driving, onEnd);
    return (await inTurns(job, (run) => (progress ??= new Progress(run, caller)).show()))!;
  } catch (error) {
    throw located(error, modules) ?? error;
  }
}

function withSecretSinks(scenario: Scenario, options: RunOptions): RunOptions {
  const sinks = secretSinks(scenario);
  return sinks.length === 0 ? options : { ...options, sinks: [...sinks, ...(options.sinks ?? [])] };
}
