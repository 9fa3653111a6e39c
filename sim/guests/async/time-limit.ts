/** The library's watchdog. The command line has its own. */
import { restoreMachine } from "../../platform/guard.ts";
import { wallLimitMs } from "../../run/subject.ts";
import { review, Run, run, type RunOptions, type RunOutcome } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { isAsyncNode } from "../common/guest.ts";
import { withTimeLimit } from "../../platform/machine.ts";

const STEPS = 1_000;
const LIMIT_MS = 30_000;

/** The bundle's loop guards stop most endless loops. This stops the others, such as a runaway regular expression. */
export function runWithTimeLimit(scenario: Scenario, options?: RunOptions): RunOutcome {
  if (!isAsyncNode(scenario.protocol)) return run(scenario, options);
  const whole = new Run(scenario, options);
  const onTimeout = (): never => {
    restoreMachine();
    const at = `${whole.virtualTimeNs / 1e9}s of virtual time`;
    throw new Error(
      `a node did not return to the event loop within ${LIMIT_MS / 1000}s, at ${at}. Look for an endless loop.`,
    );
  };
  while (withTimeLimit(wallLimitMs(LIMIT_MS, scenario), () => whole.advance(STEPS), onTimeout));
  return review(whole);
}
