/** How a run ended, which decides whether the checks of its final state apply. */
import { maxOf } from "../data/sum.ts";
import type { WorkloadConfig } from "../world/config.ts";

/** When the last operation may begin: of a script that is known, and without clients there is none. */
export function lastOperationNs({ clients, script, until }: WorkloadConfig): number {
  if (clients === 0) return 0;
  return script === undefined ? until : maxOf(script, ({ at }) => at, 0);
}

export interface Ending {
  /** Faults that had not ended, by kind. */
  readonly lasting: readonly string[];
  /** When the workload and the last temporary fault had ended, and when the run had. Nanoseconds. */
  readonly settledNs: number;
  readonly endNs: number;
  /** Ended by hand, or at an event. */
  readonly isCutShort: boolean;
}
