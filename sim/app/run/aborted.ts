/** Runs that exceeded their budget. */
import { formatInstant } from "../../explain/index.ts";
import { AbortedError } from "../../platform/aborted-error.ts";
import type { RunResult } from "../../result/result.ts";

/** `aborted at 3.390s: it exceeded …`; undefined for a run that stayed within its budget. */
export function abortedText({ givenUp, virtualTimeNs }: RunResult): string | undefined {
  return givenUp === undefined ? undefined : `aborted at ${formatInstant(virtualTimeNs)}: ${givenUp}`;
}

/** Throws an AbortedError if the run exceeded its budget: nothing can be concluded from the part that ran. */
export function requireWithinBudget(result: RunResult, run = "the run"): void {
  if (result.givenUp !== undefined) throw new AbortedError(`${run} was ${abortedText(result)}`);
}
