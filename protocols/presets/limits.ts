/** Notes for runs that meet a known difference from the real system. */
import type { FinishedRun, ModelLimit } from "../../sim/protocol.ts";

export const SLOW_DISK = ["diskSlow", "diskStall"];
export const ENDS_PROCESS = ["crash", "powerLoss", "restart", "kill", "stop"];

export const noteOn =
  <Options = any>(
    kinds: readonly string[],
    text: string,
    when: (run: FinishedRun<Options>) => boolean = () => true,
  ): ModelLimit<Options> =>
  (run) =>
    run.faults.some(({ fault }) => kinds.includes(fault)) && when(run) ? text : undefined;

/** A note on options that disable a mechanism without saying so. */
export const noteOnOptions = <Options>(
  when: (options: Options, run: FinishedRun<Options>) => boolean,
  text: string,
): ModelLimit<Options> =>
  Object.assign((run: FinishedRun<Options>) => (when(run.options, run) ? text : undefined), { isOnlyAsWritten: true });

export const hasNewLeader = ({ metrics }: FinishedRun<unknown>): boolean => (metrics["leader.changes"] ?? 0) > 1;
export const hasFailedOver = ({ metrics }: FinishedRun<unknown>): boolean => (metrics["failovers.count"] ?? 0) > 0;
