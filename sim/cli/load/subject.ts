/** The scenario or the trace that a command is about, and one run of it. */
import type { LoadedScenario } from "../../app/load/loaded.ts";
import { loadSubject } from "../../app/load/subject.node.ts";
import { isTraceFile } from "../../app/load/trace-file.node.ts";
import { simulate } from "../../app/run/simulate.node.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { budgetOf, loadOptionsOf, runCallerOf } from "./options.ts";
import type { Terminal } from "../output/terminal.ts";
import type { RunOptions } from "../../run/options.ts";
import type { RunOutcome } from "../../run/run.ts";
import { isModuleName } from "../../input/module-name.ts";

/**
 * Loads the scenario that the argument `what` names, or the one that a trace was recorded from. Throws an error for
 * the user if it is missing or invalid. `mayHaveCommands`: a trace's scenario may run programs.
 */
export async function subjectOf(args: Args, mayHaveCommands = args.flag("allow-commands")): Promise<LoadedScenario> {
  const what = args.text("what") as string;
  if (isTraceFile(what)) refuseChanges(args);
  return loadSubject(what, loadOptionsOf(args), mayHaveCommands);
}

/** `--set` may only say where the trace's modules are. The rerun is compared with the trace in any case. */
export function refuseChanges(args: Args): void {
  const isLocation = (text: string): boolean => /^(protocol|invariants|model)=/.test(text) && isModuleName(text);
  const isChange = (option: string): boolean => option !== "set" || !args.texts(option).every(isLocation);
  const given = ["seed", "mutant", "set"].find((option) => args.isGiven(option) && isChange(option));
  if (given !== undefined) {
    throw new UsageError(
      `--${given} cannot be used with a trace`,
      "A trace records a finished run. Pass a scenario to run it with other options.",
    );
  }
}

/** Runs the scenario within the command line's budget. Writes no files. */
export const runOnce = (
  loaded: LoadedScenario,
  args: Args,
  terminal: Terminal,
  options: RunOptions = { purpose: "report" },
): Promise<RunOutcome> => simulate(loaded, options, budgetOf(args), runCallerOf(args, terminal));
