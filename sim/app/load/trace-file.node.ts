/** Trace files on disk: which there are, and whether one can be read. */
import { readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { openTraceFile } from "../../trace/file.node.ts";
import { UsageError } from "../../input/usage-error.ts";

/** True where a name means a trace rather than a scenario: also one that a killed run left unfinished. */
export function isTraceFile(name: string): boolean {
  return name.endsWith(".trace") || name.endsWith(".trace.part");
}

/** The trace of a folder that was written last, or the scenario of a run that has left none; undefined where there is neither. */
export function newestRun(folder: string): string | undefined {
  const stat = statSync(folder, { throwIfNoEntry: false });
  if (stat === undefined) return undefined;
  if (!stat.isDirectory()) throw new UsageError(`the output folder ${folder} is a file, not a folder`, "Choose another folder with --out.");
  const runs = readdirSync(folder)
    .filter((name) => name.endsWith(".trace") || /-seed\d+\.yaml$/.test(name))
    .map((name) => ({ path: join(folder, name), time: statSync(join(folder, name)).mtimeMs }));
  return runs.sort((a, b) => b.time - a.time)[0]?.path;
}

/**
 * Opens a trace far enough to know that it can be read, and says where one was cut short. Throws an error for the user that says why it
 * cannot be read at all.
 */
export function checkTrace(path: string): string | undefined {
  if (statSync(path, { throwIfNoEntry: false }) === undefined) throw new UsageError(`the trace ${path} does not exist`, "`splitbrain run` writes one.");
  const { trace, close } = openTraceFile(path, { mayBeCut: true });
  close();
  return trace.cutShort;
}
