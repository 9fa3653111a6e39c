/** A limit of wall time for code that does not come back of itself. */
import { withTimeLimit } from "../../platform/machine.ts";
import { wallLimitMs } from "../../run/subject.ts";
import type { Guard } from "../jobs/run-job.ts";

/**
 * Ends a part of a run that takes longer, and hands on where the run was. Node's own watchdog ends it, a thread that needs
 * nothing of this one. What it ends has not cleaned up behind itself, not even in its `finally`: the process must end too.
 */
export function watchdog(limitMs: number, onStop: (whereabouts: string, input?: string) => never): Guard {
  return (part, whereabouts, of, input) =>
    withTimeLimit(wallLimitMs(limitMs, of), part, () => onStop(whereabouts(), input?.()));
}
