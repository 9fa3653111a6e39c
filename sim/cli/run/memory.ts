/** Restarts the command with a larger heap, if `--run-memory` exceeds this process's. */
import { USUAL_SHARE, usualMemoryMiB } from "../../app/run/budget.node.ts";
import { withMemory } from "../check/room.ts";
import type { Args } from "../command.ts";
import { UsageError } from "../exit.ts";
import { memory } from "../load/quantities.ts";
import { formatCount } from "../../explain/index.ts";

/** The exit code of the larger process that ran the command, or undefined if this process has enough memory. */
export async function ranWithMemory(args: Args): Promise<number | undefined> {
  const asked = memory(args) ?? 0;
  // A process whose heap size was set explicitly is not restarted.
  if (asked <= usualMemoryMiB() || process.execArgv.some((option) => /max.old.space.size/.test(option))) {
    return undefined;
  }
  // A run may use only a share of the heap.
  const code = await withMemory(Math.ceil(asked / USUAL_SHARE));
  if (code === undefined) {
    throw new UsageError(`this machine cannot provide the ${formatCount(asked)} MiB that --run-memory asks for`);
  }
  return code;
}
