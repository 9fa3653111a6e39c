/** Runs for tests and benchmarks, without limits. Their purpose is a report, unless the test states another. */
import { DIAGNOSING_OBSERVERS } from "../sim/diagnose/observers.ts";
import type { RunOptions } from "../sim/run/options.ts";
import { review, Run, type RunOutcome } from "../sim/run/run.ts";
import type { Scenario } from "../sim/scenario/scenario.ts";

export type TestRunOptions = Partial<RunOptions>;

/** A run whose nodes have booted. The test advances it. */
export function startRun(scenario: Scenario, options: TestRunOptions = {}): Run {
  return new Run(scenario, DIAGNOSING_OBSERVERS, { purpose: "report", ...options });
}

/** One run from its beginning to its end. */
export function run(scenario: Scenario, options: TestRunOptions = {}): RunOutcome {
  const started = startRun(scenario, options);
  while (started.advance(Infinity));
  return review(started);
}
