/**
 * A scenario without request templates passes although an instance never starts again. The hunt repeats such a run with
 * `recovers.restarts`, and saves that as a failure that does not count.
 */
import { scenarioOf } from "../../../campaign/jobs/scenario.ts";
import type { Effort, Proposals, Turn } from "../../../campaign/search/proposer.ts";
import { readData, writeData, type Fields } from "../../../campaign/shrink/data.ts";
import { load } from "../../../scenario/load.ts";
import { RECOVERS } from "../../../scenario/services/config.ts";
import { formatDuration } from "../../../scenario/values/quantities.ts";

declare module "../../../campaign/jobs/job.ts" {
  interface Outcome {
    /** It never leaves its job. */
    readonly hasFailedRestart?: true | undefined;
  }
}

export function* failedRestart({ seed: { plan, job, protocols }, ownRun }: Turn): Proposals<Effort> {
  if (ownRun.hasFailedRestart === undefined || ownRun.kind !== "pass") return {};
  const { source, deployment } = scenarioOf(plan, job, protocols);
  if (deployment?.recoversWithinNs === undefined) return {};

  const data = readData(source);
  const recovers = { within: formatDuration(deployment.recoversWithinNs), restarts: true };
  const text = writeData({ ...data, expect: { ...(data["expect"] as Fields), [RECOVERS]: recovers } });
  const run = yield { scenario: () => load({ text, file: plan.file, protocols }), isFull: true };
  if (run?.kind !== "fail") return {};

  const { failures, digest, outputDigest } = run;
  return { advisory: { failures, digest, ...(outputDigest && { outputDigest }) } };
}
