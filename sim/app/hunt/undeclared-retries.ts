/** A hunt's clients retry even if the protocol turns retries off. A failure that needs such a retry says so. */
import type { Failure } from "../../campaign/jobs/job.ts";
import { judgeRun } from "../../campaign/jobs/verdict.ts";
import type { RepeatedRequests } from "../../explain/repeated-requests.ts";
import { rerun, type Run } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { neverRetries } from "../../scenario/workload/workload.ts";
import { OBSERVERS } from "../../observe/index.ts";

/** Sentences to append, or nothing. Turning retries off shifts the run, so a request must also have arrived twice. */
export function undeclaredRetryAdvice(
  scenario: Scenario,
  requests: RepeatedRequests,
  failure: Failure,
  mostSteps: number,
): string {
  const { protocol, world } = scenario;
  if (!neverRetries(protocol) || requests.until(failure.event < 0 ? Infinity : failure.event).size === 0) return "";
  const workload = { ...world.workload, retry: { ...world.workload.retry, enabled: false }, hedge: undefined };
  const schedule = world.schedule?.filter(({ type }) => type !== "retry");
  const advance = (run: Run): boolean => {
    while (run.world.steps() < mostSteps) if (!run.advance(mostSteps - run.world.steps())) return true;
    return false;
  };
  const { seen: isComplete, result } = rerun(
    { ...scenario, world: { ...world, workload, schedule } },
    OBSERVERS,
    {},
    advance,
  );
  if (!isComplete || judgeRun(result, protocol).failures.some(({ name }) => name === failure.name)) return "";
  return (
    " A request arrived twice, and this run does not fail without retries. Hunts retry despite " +
    '`client.retries: false`. If your clients never retry, add "retries" and "hedging" to `swarm.without`.'
  );
}
