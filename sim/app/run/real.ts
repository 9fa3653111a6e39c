/** `run --host real`: the same scenario on one process per node. */
import { Driver } from "../../real/driver/driver.ts";
import { RealHostError } from "../../real/error.ts";
import { requireTriggers } from "../../real/support.ts";
import { Run, type RunOptions, type RunOutcome } from "../../run/run.ts";
import { exitCodes, UsageError } from "../../cli/exit.ts";
import { onInterrupt } from "../../cli/interrupt.ts";
import type { LoadedScenario } from "../load/load-scenario.node.ts";
import { packagePath } from "../../platform/package.node.ts";
import { Progress } from "./progress.ts";
import type { NodeCode } from "../../cli/real-node.node.ts";
import type { Terminal } from "../../cli/output/terminal.ts";
import { Spending, type Budget } from "./budget.node.ts";

export interface RealRunOptions extends Pick<RunOptions, "write" | "sinks"> {
  /** The output folder, which also holds the nodes' files during the run. */
  readonly folder: string;
  readonly limits: Budget;
  /** Shows progress. */
  readonly terminal: Terminal | undefined;
}

/** Every process has exited when this returns or throws. */
export async function runOnProcesses(
  { scenario, module }: LoadedScenario,
  options: RealRunOptions,
): Promise<RunOutcome> {
  const code: NodeCode = { name: scenario.protocolName, module: module?.bundled, mutant: scenario.mutant };
  let driver: Driver | undefined;
  try {
    requireTriggers(scenario.world, scenario.protocol);
    driver = new Driver(scenario.world, {
      program: packagePath(".dist", "real-node.js"),
      code,
      folder: options.folder,
    });
    await driver.start();
    const run = new Run(scenario, { write: options.write, sinks: options.sinks, host: driver });
    await driveRun(driver, run, options);
    await driver.stop();
    return run.finish();
  } catch (error) {
    await driver?.stop();
    throw error instanceof RealHostError ? new UsageError(error.message, error.hint) : error;
  }
}

/** The first Ctrl-C ends the run and keeps its report. After a second one, the driver's reaper kills the nodes. */
export async function driveRun(
  driver: Pick<Driver, "drive">,
  run: Run,
  { limits, terminal }: Pick<RealRunOptions, "limits" | "terminal">,
  onTurn?: () => void,
): Promise<void> {
  const progress = new Progress(run, terminal);
  const spending = new Spending(limits);
  let wasInterrupted = false;
  const release = onInterrupt(() => {
    if (wasInterrupted) process.exit(exitCodes.interrupted);
    wasInterrupted = true;
    run.interrupt();
  });
  try {
    await driver.drive(run, () => {
      const why = spending.exceeded(run.events);
      if (why !== undefined) run.giveUp(why);
      else onTurn?.();
      progress.show();
    });
  } finally {
    progress.clear();
    release();
  }
}
