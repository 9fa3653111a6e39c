/** Whether this build repeats the runs that a journal recorded. A version number cannot tell, so they are run again. */
import type { FoundFailure } from "../../campaign/hunt/tally.ts";
import type { Failure, Job, Outcome } from "../../campaign/jobs/job.ts";
import { runJob } from "../../campaign/jobs/run-job.ts";
import { repeatableRuns, type Journal } from "../../campaign/journal/journal.ts";
import { asRecorded } from "../../campaign/jobs/run-job.ts";
import { watchdog } from "../../campaign/workers/watchdog.ts";
import { isChecksum } from "../../run/lean.ts";
import type { WrittenFailure } from "./failures.node.ts";
import type { PlannedHunt } from "./plan.ts";

/** The recorded runs ended, but the protocol's module may have changed since. */
const HANDLER_TIMEOUT_MS = 60_000;

function rerun(
  { plan, registry }: PlannedHunt,
  { index, seed, lean, isAsWritten }: Job,
  failure: Failure | undefined,
): Outcome {
  return runJob(
    plan,
    { index, seed, lean, isAsWritten, ...asRecorded(failure) },
    { protocols: registry, guard: watchdog(HANDLER_TIMEOUT_MS) },
  );
}

/** Reruns the journal's first and last seeds. Describes the first difference; undefined if there is none. */
export function differenceOnRerun(planned: PlannedHunt, journal: Journal): string | undefined {
  const runs = repeatableRuns(journal);
  for (const recorded of new Set([...runs.slice(0, 1), ...runs.slice(-1)])) {
    const asHunted = rerun(planned, { ...recorded, lean: true }, recorded.failures[0]);
    // Earlier versions had no lean runs.
    const isFinal = asHunted.digest === recorded.digest || isChecksum(recorded.digest);
    const { digest, kind, message } = isFinal ? asHunted : rerun(planned, recorded, recorded.failures[0]);
    const run = `the run with seed ${recorded.seed}`;
    if (digest === "") return `${run} ends with “${message ?? kind}” in this build`;
    if (digest !== recorded.digest) return `${run} had the digest ${recorded.digest}, and has ${digest} in this build`;
    if (kind !== recorded.kind) return `${run} had the verdict ${recorded.kind}, and has ${kind} in this build`;
  }
  return undefined;
}

export function failsAgain(planned: PlannedHunt, found: FoundFailure): boolean {
  return rerun(planned, found.job, found).failures.some(({ name }) => name === found.name);
}

export function recordedFailure(failure: FoundFailure): WrittenFailure {
  const noFiles = { scenario: "", trace: "", history: "", faults: 0, operations: 0 };
  const writtenVariants = failure.variants?.map(recordedFailure);
  return { ...failure, ...noFiles, writtenVariants, isReproduced: false, recordedOnly: true };
}
