/** A node that was not written for this simulator may not expect its clients to retry. */
import { judgeRun } from "../../campaign/jobs/verdict.ts";
import type { Failure } from "../../campaign/jobs/job.ts";
import type { RepeatedRequests } from "../../explain/repeated-requests.ts";
import { isAsyncNode } from "../../guests/common/guest.ts";
import { isReadOnly } from "../../metrics/operations.ts";
import { drive } from "../../run/drive.ts";
import { review } from "../../run/run.ts";
import type { Scenario } from "../../scenario/scenario.ts";
import { inTurns } from "../run/simulate.node.ts";
import { OBSERVERS } from "../../observe/index.ts";

/**
 * Sentences to append, or nothing. Turning retries off changes the whole run, so a pass without them is not enough: an
 * update must have arrived twice before the failure. An exception is a bug where it was thrown, whatever led there.
 */
export async function retryAdvice(
  scenario: Scenario,
  requests: RepeatedRequests,
  failure: Failure,
  mostSteps: number,
): Promise<string> {
  const { workload } = scenario.world;
  if (!isAsyncNode(scenario.protocol) || scenario.deployment !== undefined) return "";
  if (!workload.retry.enabled || failure.name === "handlers return") return "";
  const repeated = [...requests.until(failure.event < 0 ? Infinity : failure.event).values()];
  const update = repeated.findLast(({ name }) => !isReadOnly(name));
  if (update === undefined) return "";
  const world = { ...scenario.world, workload: { ...workload, retry: { ...workload.retry, enabled: false } } };
  const { run } = await inTurns(drive({ ...scenario, world }, OBSERVERS, { purpose: "control" }, { mostSteps }));
  if (judgeRun(review(run).result, scenario.protocol).failures.some(({ name }) => name === failure.name)) return "";
  const request = `${run.world.nameOf(update.client)}'s ${update.name}${update.key === "" ? "" : ` of ${update.key}`}`;
  return ` ${request} was delivered more than once, and the run passes without retries. Deduplicate requests by \`client\` and \`sequence\`, or set \`workload.retry: false\`.`;
}
