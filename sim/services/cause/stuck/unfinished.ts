/**
 * Decides whether the job that an assertion names is unfinished, which means that it lacks a write of a comparable job.
 * That counterpart is the same job in a rerun without faults, or else another job of the same queue (a peer).
 *
 * If `job-7` has an INSERT and a claim, and its counterpart also has `UPDATE … 'done'`, then that UPDATE is `missing`.
 * A `Trail` has all steps (requests) of one job. Its `takes` are those that handed it to a worker. The `Focus` has the
 * failed assertion: what it read, and the ids in its message (`subjects`).
 */
import type { Exchange, Work } from "../../../explain/data/exchange.ts";
import { isRead } from "../../../wire/operation.ts";
import { ancestryOf, type Focus } from "../data/focus.ts";
import type { Recording } from "../data/recorder.ts";
import { tokensIn } from "../data/tokens.ts";
import { executedAt, hasWritten, statesOf, stepsIn } from "./steps.ts";
import { isBackground, isName, peersOf, trailOf, type Trail } from "./trail.ts";

export interface NamedJob {
  readonly trail: Trail;
  /** All steps before the failure. */
  readonly steps: readonly Exchange[];
  /** Set if no service has handled the job while the workload ran, so that only the test's own steps have its id. */
  readonly isOfTest?: boolean;
}

export interface Unfinished extends NamedJob {
  /** The same job in a rerun without faults, or another one. */
  readonly finished: Trail;
  /** One of the steps of `finished`. */
  readonly missing: Exchange;
}

const MAX_PEERS = 3;
const MAX_MESSAGE = 2_000;
/** `check` is retried, but other assertions are not. For those, a job younger than this may still be in progress. */
export const MIN_AGE_NS = 2e9;

/**
 * The steps before the failure. Those with the same text as one of the assertion's reads are left out, because in a
 * real program they can look like background work.
 */
function stepsBefore(works: readonly Work[], { reads, failure }: Focus): Exchange[] {
  const ofTest = new Set(reads.filter(isRead).map(({ text }) => text));
  return stepsIn(works).filter((step) => executedAt(step).timeNs <= failure.atNs && !ofTest.has(step.text));
}

/** A background write of the finished job (the second trail) that `trail` lacks. It prefers data that the test read. */
export function missingWrite(
  trail: Trail,
  { steps: finishedSteps, takes, enqueue }: Trail,
  focus: Focus,
): Exchange | undefined {
  const keyOf = (step: Exchange): string => `${step.shape} ${step.statement} ${statesOf(step).join()}`;
  // A deferred write is one of background work, or one that a request made after its response.
  const isDeferred = (step: Exchange): boolean =>
    isBackground(step) || step.sent.timeNs > (step.work.request?.replied?.timeNs ?? Infinity);
  const writes = finishedSteps.filter((step) => hasWritten(step) && !takes.includes(step));
  const done = trail.steps.filter((step) => hasWritten(step) && !trail.takes.includes(step));
  // The nth write of its kind is lacking if the job has made fewer than n.
  const isLacking = (write: Exchange): boolean => {
    const isAlike = (step: Exchange): boolean => keyOf(step) === keyOf(write);
    return done.filter(isAlike).length <= writes.filter(isAlike).indexOf(write);
  };

  const deferred = writes.filter((step) => step !== enqueue && isDeferred(step));
  // The candidates are the writes to data that the assertion read, or else only the last write.
  const visible = deferred.filter((step) => focus.writes(step));
  const lacking = (visible.length > 0 ? visible : deferred.slice(-1)).filter(isLacking);
  // The job's effect says more than the queue's bookkeeping.
  return lacking.find(({ server }) => server !== enqueue.server) ?? lacking.at(-1);
}

const withoutChecks = (works: readonly Work[]): Work[] =>
  works.filter((work) => ancestryOf(work).every(({ kind }) => kind !== "check"));

/** The job whose id is in the assertion's message. The test may have queued it itself, in `client` or in `setup`. */
export function namedJob(focus: Focus): NamedJob | undefined {
  const { subjects, works, recording, failure } = focus;
  const subject = subjects.find(isName);
  const id = subject ?? tokensIn([failure.message.slice(0, MAX_MESSAGE)]).find(isName);
  if (id === undefined) return undefined;

  const findIn = (searched: readonly Work[]): NamedJob | undefined => {
    const steps = stepsBefore(searched, focus);
    const trail = trailOf(id, steps);
    return trail && { trail, steps };
  };

  const inWorkload = subject === undefined ? undefined : findIn(works);
  if (inWorkload !== undefined) return inWorkload;
  const ofTest = findIn(withoutChecks(recording.works));
  return ofTest && { ...ofTest, isOfTest: true };
}

/**
 * Undefined if the message names no job, or if that lacks no write or may still be in progress. `faultFree` gives the
 * recording of a rerun without faults, if that passes.
 */
export function unfinishedJob(
  focus: Focus,
  faultFree: () => Recording | undefined,
  named = namedJob(focus),
): Unfinished | undefined {
  if (named === undefined) return undefined;
  const { trail, steps, isOfTest } = named;
  const { name, atNs } = focus.failure;
  if (name !== "check" && atNs - trail.enqueue.sent.timeNs < MIN_AGE_NS) return undefined;

  const faultFreeRun = faultFree();
  const baseline = faultFreeRun === undefined ? steps : stepsIn(withoutChecks(faultFreeRun.works));
  const same = faultFreeRun && trailOf(trail.id, baseline);
  const peers = same ? [] : peersOf(trail, baseline).slice(0, MAX_PEERS);
  // In the failed run, another job may rightly take another path, so it counts only if a worker took it.
  const queued = peers
    .flatMap((id) => trailOf(id, baseline) ?? [])
    .filter(({ takes }) => faultFreeRun !== undefined || takes.length > 0);
  const finished = same ?? queued.sort((a, b) => b.steps.length - a.steps.length)[0];

  // Data that only the test has touched is a job only if a worker took its counterpart.
  if (isOfTest === true && finished?.takes.length === 0) return undefined;
  const missing = finished && missingWrite(trail, finished, focus);
  return finished && missing && { trail, finished, missing, steps };
}
