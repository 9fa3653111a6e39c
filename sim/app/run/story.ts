/** Tracing the code of services is slow, so `run` does it only in a second run, once their test has failed or hung. */
import type { RunOptions, RunOutcome } from "../../run/run.ts";
import { stalledIn } from "../../services/cause/causes.ts";
import type { RunResult } from "../../result/result.ts";
import { beginTrace } from "../files/output.node.ts";

/** A longer run is left to `explain`. */
const MAX_EVENTS = 100_000;

/** Also replaces the trace with the second run's, which differs only in that its result has the story. */
export async function withStory(
  result: RunResult,
  rerun: (write: RunOptions["write"]) => Promise<RunOutcome>,
): Promise<RunResult> {
  const { services, events, interrupted, givenUp, digest, files } = result;
  if (!services?.failures.length && stalledIn(result.expectations, services?.pendingCalls) === undefined) return result;
  if (services === undefined || events > MAX_EVENTS || interrupted === true || givenUp !== undefined) return result;
  if (services.account !== undefined) return result;
  const file = typeof files?.trace === "string" ? beginTrace(files.trace) : undefined;
  try {
    const again = (await rerun(file?.write)).result;
    if (again.digest !== digest || again.services === undefined) return (file?.abort(), result);
    file?.finish();
    return { ...result, services: again.services };
  } catch (error) {
    file?.abort();
    throw error;
  }
}
