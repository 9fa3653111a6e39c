/** Advice for a failure that needs a client's retry: hunts always retry, and a protocol may not expect that. */
import type { Failure } from "../../campaign/jobs/job.ts";
import { judgeRun } from "../../campaign/jobs/verdict.ts";
import type { RepeatedRequests } from "../../explain/repeated-requests.ts";
import type { FailureStory } from "../../explain/steps/index.ts";
import { isReadOnly } from "../../metrics/operations.ts";
import { OBSERVERS } from "../../observe/index.ts";
import { rerun, type Run } from "../../run/run.ts";
import { isAsyncNode } from "../../runtime/async-node.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { neverRetries } from "../../scenario/workload/workload.ts";

export interface RetriedFailure {
  readonly scenario: Scenario;
  readonly failure: Failure;
  readonly requests: RepeatedRequests;
  readonly story: FailureStory | undefined;
  /** Whether a hunt generated the scenario. */
  readonly isGenerated: boolean;
}

const UNDECLARED_RETRIES =
  " A request arrived twice, and this run does not fail without retries. Hunts retry despite " +
  '`client.retries: false`. If your clients never retry, add "retries" and "hedging" to `swarm.without`.';

const DEDUPLICATE = "Deduplicate requests by `client` and `sequence`, or set `workload.retry: false`.";

/**
 * Sentences to append, or nothing. Turning retries off changes the whole run, so a pass without them is not enough: a
 * request must also have arrived twice before the failure.
 */
export function retryAdvice(retried: RetriedFailure, mostSteps: number): string {
  const { scenario, failure, requests, story, isGenerated } = retried;
  const { protocol, deployment, world } = scenario;
  const repeated = [...requests.until(failure.event < 0 ? Infinity : failure.event).values()];
  if (repeated.length === 0) return "";
  if (isGenerated && neverRetries(protocol)) return passingRerun(retried, mostSteps) ? UNDECLARED_RETRIES : "";

  // An exception is a bug where it was thrown, whatever led there.
  if (deployment !== undefined || !world.workload.retry.enabled || failure.name === "handlers return") return "";
  if (story?.repeatedEffect !== undefined) {
    return passingRerun(retried, mostSteps) ? ` The run passes without retries. ${DEDUPLICATE}` : "";
  }

  // An async node's state is not recorded, so a repeated update is the only sign that it took effect twice.
  const update = repeated.findLast(({ name }) => !isReadOnly(name));
  const control = isAsyncNode(protocol) && update !== undefined && passingRerun(retried, mostSteps);
  if (!control) return "";

  const request = `${control.world.nameOf(update.client)}'s ${update.name}${update.key && ` of ${update.key}`}`;
  return ` ${request} was delivered more than once, and the run passes without retries. ${DEDUPLICATE}`;
}

/** The same run without retries, if that lacks the failure. */
function passingRerun({ scenario, failure }: RetriedFailure, mostSteps: number): Run | undefined {
  const { protocol, world } = scenario;
  const workload = { ...world.workload, retry: { ...world.workload.retry, enabled: false }, hedge: undefined };
  const schedule = world.schedule?.filter(({ type }) => type !== "retry");
  const advance = (run: Run): Run | undefined => {
    while (run.world.steps() < mostSteps) if (!run.advance(mostSteps - run.world.steps())) return run;
    return undefined;
  };

  const withoutRetries = { ...scenario, world: { ...world, workload, schedule } };
  const { seen: completeRun, result } = rerun(withoutRetries, OBSERVERS, {}, advance);
  return judgeRun(result, protocol).failures.some(({ name }) => name === failure.name) ? undefined : completeRun;
}
