/** From the flags of `explain` to its post-mortem. */
import { explain, type Effort, type Explained } from "../../app/explain/explain.ts";
import { disk } from "../../app/files/disk.node.ts";
import { loadSubject } from "../../app/load/subject.node.ts";
import { DEFAULT_FOLDER } from "../../app/files/output.node.ts";
import { isTraceFile } from "../../app/load/trace-file.node.ts";
import { expectShortRuns } from "../../app/run/engine.node.ts";
import type { Args } from "../command.ts";
import { withPipedProgress } from "../hunt/piped-progress.ts";
import { budgetOf, loadOptionsOf, runCallerOf } from "../load/options.ts";
import { refuseChanges } from "../load/subject.ts";
import type { Terminal } from "../output/terminal.ts";

export function explainSubject(args: Args, effort: Effort, terminal: Terminal): Promise<Explained | "interrupted"> {
  const what = args.text("what") as string;
  if (isTraceFile(what)) refuseChanges(args);
  expectShortRuns();
  const watched = args.flag("quiet") ? undefined : withPipedProgress(terminal);
  const settings = {
    ...effort,
    folder: args.text("out") ?? DEFAULT_FOLDER,
    budget: budgetOf(args),
    files: disk,
    onFound: (finding: string) => watched?.say(`found: ${finding}`),
    onTrial: (count: number | undefined) =>
      watched?.progress(count === undefined ? "" : `  trying changes: run ${count}; --runs sets the limit`),
  };
  const options = loadOptionsOf(args);
  const load = () => loadSubject(what, options, args.flag("allow-commands"));
  return explain(what, load, settings, runCallerOf(args, terminal));
}
