/** From the flags of `explain` to its post-mortem. */
import { explain, type Effort } from "../../app/explain/explain.ts";
import { disk } from "../../app/files/disk.node.ts";
import { loadSubject } from "../../app/load/subject.node.ts";
import { DEFAULT_FOLDER } from "../../app/files/output.node.ts";
import { isTraceFile } from "../../app/load/trace-file.node.ts";
import { expectShortRuns } from "../../app/run/engine.node.ts";
import type { Args } from "../command.ts";
import { exitCodeOf, exitCodes } from "../exit.ts";
import { withPipedProgress } from "../hunt/piped-progress.ts";
import { budgetOf, loadOptionsOf, runCallerOf } from "../load/options.ts";
import { refuseChanges } from "../load/subject.ts";
import type { Terminal } from "../output/terminal.ts";
import { PostMortemPrinter } from "./printer.ts";

/** Prints it, and returns the exit code. */
export async function explainSubject(args: Args, effort: Effort, terminal: Terminal): Promise<number> {
  const what = args.text("what") as string;
  if (isTraceFile(what)) refuseChanges(args);
  expectShortRuns();
  const watched = args.flag("quiet") ? undefined : withPipedProgress(terminal);
  const printer = new PostMortemPrinter(args, terminal);
  const settings = {
    ...effort,
    folder: args.text("out") ?? DEFAULT_FOLDER,
    budget: budgetOf(args),
    files: disk,
    onFound: printer.onFound,
    onAnswer: printer.onAnswer,
    onTried: printer.onTried,
    onTrial: (count: number | undefined) =>
      watched?.progress(count === undefined ? "" : `  trying changes: run ${count}; --runs sets the limit`),
  };
  const options = loadOptionsOf(args);
  const load = () => loadSubject(what, options, args.flag("allow-commands"));
  const explained = await explain(what, load, settings, runCallerOf(args, terminal));
  if (explained === "interrupted") return exitCodes.interrupted;

  printer.printRest(explained);
  return exitCodeOf(explained.verdict);
}
