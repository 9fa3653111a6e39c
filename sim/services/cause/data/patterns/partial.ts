/**
 * The pattern partial-write: a request or job makes one write, or responds with success, and its next write never takes
 * effect. That second write either failed, or was never sent and is known only from other work of the same kind.
 *
 * For example, a transfer debits one account, and its process is killed before the credit. Other transfers show that
 * the credit comes next, so it is the match's `missing` step. Had it been sent in vain, it would have the role
 * `failed`. A step's `shape` is its text without the values, and `applied` gives the writes that took effect.
 */
import { endpointName } from "../../../../explain/names.ts";
import { writesOf, type Exchange, type Work } from "../../../../explain/data/exchange.ts";
import { treeOf, type Focus } from "../focus.ts";
import { isEmptyPoll } from "../sources.ts";
import { applied, isOfBroker, meet, type Match } from "./match.ts";

/**
 * The write that this work should have made next, learnt from other work of the same kind. If another transfer made a
 * debit like `done` and then a credit, and this one completed no credit, the result is that credit. Without `done`, any
 * write of the other work counts. A write to what the assertion read is preferred.
 */
export function missingStep(work: Work, done: Exchange | undefined, focus: Focus): Exchange | undefined {
  const isPeer = (other: Work): boolean =>
    other !== work && other.kind === work.kind && other.request?.shape === work.request?.shape;
  const hasSucceeded = (step: Exchange): boolean =>
    step.replied !== undefined && step.reply?.type !== "error" && !isLost(step);
  const hasCompleted = ({ shape }: Exchange): boolean =>
    work.exchanges.some((step) => step.shape === shape && hasSucceeded(step));

  for (const other of focus.recording.works.filter(isPeer)) {
    const steps = applied(other).filter((step) => !isEmptyPoll(step));
    const doneIndex = steps.findIndex(({ shape }) => shape === done?.shape);
    if (done !== undefined && doneIndex < 0) continue;

    const rest = steps.slice(doneIndex + 1).filter((step) => !hasCompleted(step));
    const next = rest.find((step) => focus.writes(step)) ?? rest[0];
    if (next !== undefined) return next;
  }
  return undefined;
}

/** Whether a write got an HTTP status of 500 or more, or changed rows in a transaction that never committed. */
function isLost({ applied: appliedMoment, reply }: Exchange): boolean {
  if (appliedMoment !== undefined) return false;
  if (reply?.type === "status") return reply.status >= 500;
  return reply?.type === "done" && (reply.count ?? 0) > 0;
}

/** Whether it is a write that did not take effect, and got an error, no reply or no commit. */
export function hasFailed(step: Exchange): boolean {
  if (writesOf(step).length === 0 || step.applied !== undefined) return false;
  const looksFailed = !step.replied || step.reply?.type === "error" || isLost(step);
  if (!looksFailed) return false;

  // A request may take effect although its response is an error, or never comes.
  return step.handler === undefined || treeOf(step.handler).flatMap(applied).length === 0;
}

/** Whether any work later sent the same write with success, so that it is not missing. */
function isRepeatedLater(failed: Exchange, focus: Focus): boolean {
  const isRepeat = (step: Exchange): boolean => {
    if (step.text !== failed.text || step.order <= failed.order) return false;
    return step.reply !== undefined && step.reply.type !== "error" && !isLost(step);
  };
  return failed.protocol !== "file" && focus.works.some(({ exchanges }) => exchanges.some(isRepeat));
}

/** Matches work that made one write, or responded with success, and then died or failed before its next write. */
export function* partialWrites(work: Work, focus: Focus): Generator<Match> {
  const { request } = work;
  const status = request?.reply?.type === "status" ? request.reply.status : undefined;
  // Taking a lock and polling an empty queue do not count as the first write.
  const write = applied(work).findLast((step) => step.lockNs === undefined && !isEmptyPoll(step));
  const hasReportedSuccess = status !== undefined && status < 300;
  if (write === undefined && !hasReportedSuccess) return;

  // The second write is one that failed after the first, or else one that other work made.
  const isRetried = (step: Exchange): boolean =>
    applied(work).some(({ shape, sent }) => shape === step.shape && sent.event > step.sent.event);
  const writeEvent = write?.sent.event ?? 0;
  const failed = work.exchanges.find((step) => hasFailed(step) && !isRetried(step) && step.sent.event >= writeEvent);
  if (failed !== undefined && isRepeatedLater(failed, focus)) return;

  const missing = failed === undefined ? missingStep(work, write, focus) : undefined;
  const second = failed ?? missing;
  if (second === undefined) return;

  // A step that was never sent counts only if something cut the work short.
  if (missing !== undefined) {
    const isUnconfirmed = write !== undefined && ((write.commit ?? write) as Exchange).received === undefined;
    const hasReportedError = status !== undefined && status >= 500;
    const isCutShort = isUnconfirmed || hasReportedError || wasPrevented(work, missing, focus);
    if (!isCutShort) return;
  }

  // A missing acknowledgement only makes the broker deliver the message again.
  if (work.kind === "job" && isOfBroker(second)) return;
  // Replacing a file by a rename is one atomic write.
  const renamesWrittenFile =
    write?.protocol === "file" && second.shape === "rename" && second.values[0] === write.values[0];
  if (renamesWrittenFile) return;

  const isFirstRelevant = write !== undefined && affectsAssertion(write, focus);
  if (!isFirstRelevant && !affectsAssertion(second, focus)) return;

  // The role `end` is the work's acknowledgement of its message.
  const end = work.exchanges.find(({ receipt, isPushed }) => receipt !== undefined && isPushed !== true);
  const roles = { ...(write && { write }), ...(end && { end }), ...(failed && { failed }) };
  yield { name: "partial-write", works: [work], roles, ...(missing && { missing }) };
}

/** Whether a fault kept the work from a step that other work took: its process died first, or the server was down. */
function wasPrevented(work: Work, step: Exchange, { recording: { faults, names } }: Focus): boolean {
  const { start, end, interruption } = work;
  // When this work would have taken the step, had it been as fast as the work that `step` belongs to.
  const dueNs = start.timeNs + step.sent.timeNs - step.work.start.timeNs;
  const isAfterResponse = step.sent.event > (step.work.request?.replied?.event ?? Infinity);
  if (interruption !== undefined) {
    const diedBeforeLateStep = isAfterResponse && interruption.timeNs < dueNs + SLACK_NS;
    if (end === undefined || diedBeforeLateStep) return true;
  }

  const server = endpointName(step.server, names);
  return faults.some(({ nodes, from, until, losesData }) => {
    // Only a crash or kill sets `losesData`.
    const isCrashOfServer = losesData !== undefined && nodes.includes(server);
    return isCrashOfServer && from.timeNs <= dueNs && dueNs <= (until?.timeNs ?? Infinity);
  });
}

/** How much longer than in other work a step may take to come up. */
const SLACK_NS = 1e8;

/** Whether it writes the assertion's data, or a queue from which the writers of that data take their work. */
function affectsAssertion(write: Exchange, focus: Focus): boolean {
  const feeds = (work: Work): boolean => work.exchanges.some((step) => meet(step.accesses, writesOf(write)));
  return focus.writes(write) || focus.writers.some((work) => work.kind === "job" && feeds(work));
}
