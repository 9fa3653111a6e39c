/** The size of a shrunk failure's workload. */
import type { RunResult } from "../../result/result.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import type { WorkloadConfig } from "../../world/config.ts";

/** The operations that the clients invoked, without the repeats that only show a stall or wait for a recovery. */
export function operationsWithoutRepeats({ world }: Scenario, { metrics, recoveryCalls }: RunResult): number {
  const repeats = recoveryCalls ?? measuredRepeats(world.workload);
  // A client that is down invokes none of its repeats.
  return Math.max(0, (metrics["operations.invoked"] ?? 0) - repeats);
}

/** The metrics leave out every operation from the final reads on. */
function measuredRepeats({ insist, final }: WorkloadConfig): number {
  if (insist === undefined) return 0;
  if (final === undefined) return insist.times;

  const beforeFinalReads = Math.ceil((final.at - insist.at) / insist.every);
  return Math.min(insist.times, Math.max(0, beforeFinalReads));
}
