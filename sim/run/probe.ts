/** Runs that their caller advances, because it waits for something other than the end. All others use `drive`. */
import type { Scenario } from "../scenario/scenario.ts";
import { Run, type RunOptions } from "./run.ts";
import type { ObserverList } from "./observer.ts";

/** A run that is only looked at, and gets no verdict. Its real programs end when `look` returns or throws. */
export function probe<Seen>(
  scenario: Scenario,
  observers: ObserverList,
  options: RunOptions,
  look: (run: Run) => Seen,
): Seen {
  const run = new Run(scenario, observers, options);
  try {
    return look(run);
  } finally {
    run.world.supervisor.finish();
  }
}

/** A run whose time is decided outside: by a debugger, or by the wall clock of real processes. The caller ends it. */
export const openRun = (scenario: Scenario, observers: ObserverList, options: RunOptions): Run =>
  new Run(scenario, observers, options);
