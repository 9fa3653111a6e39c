/** `run --host real`: the same scenario on one process per node. */
import { Driver } from "../../real/driver/driver.ts";
import { RealHostError } from "../../real/error.ts";
import { requireTriggers } from "../../real/support.ts";
import { type Run, type RunOptions, type RunOutcome } from "../../run/run.ts";
import { UsageError } from "../../input/usage-error.ts";
import { packagePath } from "../../platform/package.node.ts";
import { Progress } from "./progress.ts";
import { Spending, type Budget } from "./budget.node.ts";
import type { Caller } from "../caller.ts";
import type { LoadedScenario } from "../load/loaded.ts";
import type { PlannedModule } from "../../campaign/jobs/job.ts";
import type { RunHost } from "../../run/options.ts";
import { openRun } from "../../run/probe.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { OBSERVERS } from "../../observe/index.ts";

/** A bundled protocol's name, or the user's module as the driver bundled it. */
export interface NodeCode {
  readonly name: string;
  readonly module: PlannedModule | undefined;
  readonly mutant: string | undefined;
}

export interface RealRunOptions extends Pick<RunOptions, "write" | "sinks"> {
  /** The output folder, which also holds the nodes' files during the run. */
  readonly folder: string;
  readonly budget: Budget;
}

/** Every process has exited when this returns or throws. */
export async function runOnProcesses(
  { scenario, module }: LoadedScenario,
  { write, sinks, folder, budget }: RealRunOptions,
  caller: Caller,
): Promise<RunOutcome> {
  const code: NodeCode = { name: scenario.protocolName, module: module?.bundled, mutant: scenario.mutant };
  let driver: Driver | undefined;
  try {
    requireTriggers(scenario.world, scenario.protocol);
    driver = new Driver(scenario.world, {
      program: packagePath(".dist", "real-node.js"),
      code,
      folder,
    });
    await driver.start();
    return await runOnHost(driver, scenario, { purpose: "report", write, sinks }, budget, caller);
  } catch (error) {
    await driver?.stop();
    throw error instanceof RealHostError ? new UsageError(error.message, error.hint) : error;
  }
}

/** The first Ctrl-C ends the run and keeps its report. After a second one, the driver's reaper kills the nodes. */
export async function runOnHost(
  driver: RunHost & Pick<Driver, "drive" | "stop">,
  scenario: Scenario,
  options: RunOptions,
  budget: Budget,
  caller: Caller,
  onTurn?: (run: Run) => void,
): Promise<RunOutcome> {
  const run = openRun(scenario, OBSERVERS, { ...options, host: driver });
  const progress = new Progress(run, caller);
  const spending = new Spending(budget);
  const release = caller.onInterrupt(() => run.interrupt());
  try {
    await driver.drive(run, () => {
      const why = spending.exceeded(run.events);
      if (why !== undefined) run.giveUp(why);
      else onTurn?.(run);
      progress.show();
    });
  } finally {
    progress.clear();
    release();
  }
  await driver.stop();
  return run.finish();
}
