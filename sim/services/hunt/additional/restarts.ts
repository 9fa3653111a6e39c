/**
 * A scenario without request templates passes although an instance never starts again. The hunt repeats such a run with
 * `recovers.restarts`, and saves that as a failure that does not count.
 */
import type { Result } from "../../../campaign/jobs/branches.ts";
import { withText } from "../../../campaign/search/attempt.ts";
import type { SearchRow, SeedRuns } from "../../../campaign/search/search.ts";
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

function withSavedRestart(runs: SeedRuns, { hasFailedRestart, ...usual }: Result): Result {
  if (hasFailedRestart === undefined || usual.kind !== "pass" || usual.advisory !== undefined) return usual;
  const { source, deployment } = runs.scenarioWith();
  if (deployment?.recoversWithinNs === undefined) return usual;

  const data = readData(source);
  const recovers = { within: formatDuration(deployment.recoversWithinNs), restarts: true };
  const text = writeData({ ...data, expect: { ...(data["expect"] as Fields), [RECOVERS]: recovers } });
  const scenario = load({ text, file: runs.plan.file, protocols: runs.protocols });
  const { kind, failures, digest, outputDigest } = withText(runs.run(scenario, { isFull: true }), scenario);
  return kind === "fail" ? { ...usual, advisory: { failures, digest, ...(outputDigest && { outputDigest }) } } : usual;
}

export const failedRestarts: SearchRow = { name: "restarts", search: { applies: () => true, run: withSavedRestart } };
