/** Whether the job that an assertion names is unfinished: it lacks a write that background work makes otherwise. */
import type { Exchange } from "../../../explain/data/exchange.ts";
import { isRead } from "../../../wire/operation.ts";
import { ancestryOf, type Focus } from "../data/focus.ts";
import type { Recording } from "../data/recorder.ts";
import { executedAt, hasWritten, statesOf, stepsIn } from "./steps.ts";
import { isBackground, isName, peersOf, trailOf, type Trail } from "./trail.ts";

export interface Unfinished {
  readonly trail: Trail;
  /** The same job in a rerun without faults, or another one. */
  readonly finished: Trail;
  /** One of the steps of `finished`. */
  readonly missing: Exchange;
  /** All steps before the failure. */
  readonly all: readonly Exchange[];
}

const MAX_PEERS = 3;
/** Only `check` is retried, so another assertion may fail on a job that is still in progress. */
const MIN_AGE_NS = 2e9;

/** A real program's reads for the test can look like background work, so those are left out by their text. */
function stepsBefore({ works, reads, failure }: Focus): Exchange[] {
  const ofTest = new Set(reads.filter(isRead).map(({ text }) => text));
  return stepsIn(works).filter((one) => executedAt(one).timeNs <= failure.atNs && !ofTest.has(one.text));
}

function missingWrite(trail: Trail, { steps, takes, enqueue }: Trail, focus: Focus): Exchange | undefined {
  const keyOf = (one: Exchange): string => `${one.shape} ${one.statement} ${statesOf(one).join()}`;
  const isDeferred = (one: Exchange): boolean =>
    isBackground(one) || one.sent.timeNs > (one.work.request?.replied?.timeNs ?? Infinity);
  const writes = steps.filter((one) => hasWritten(one) && !takes.includes(one));
  const done = trail.steps.filter((one) => hasWritten(one) && !trail.takes.includes(one));
  const isLacking = (write: Exchange): boolean => {
    const isAlike = (one: Exchange): boolean => keyOf(one) === keyOf(write);
    return done.filter(isAlike).length <= writes.filter(isAlike).indexOf(write);
  };
  const deferred = writes.filter((one) => one !== enqueue && isDeferred(one));
  const visible = deferred.filter((one) => focus.writes(one));
  const lacking = (visible.length > 0 ? visible : deferred.slice(-1)).filter(isLacking);
  // The job's effect says more than the queue's bookkeeping.
  return lacking.find(({ server }) => server !== enqueue.server) ?? lacking.at(-1);
}

/** `faultFree` gives the recording of a rerun without faults, if that passes. */
export function unfinishedJob(focus: Focus, faultFree: () => Recording | undefined): Unfinished | undefined {
  const id = focus.subjects.find(isName);
  const all = id === undefined ? [] : stepsBefore(focus);
  const trail = id === undefined ? undefined : trailOf(id, all);
  if (trail === undefined) return undefined;
  const { name, atNs } = focus.failure;
  if (name !== "check" && atNs - trail.enqueue.sent.timeNs < MIN_AGE_NS) return undefined;
  const calm = faultFree()?.works.filter((work) => ancestryOf(work).every(({ kind }) => kind !== "check"));
  const others = calm === undefined ? all : stepsIn(calm);
  const same = calm && trailOf(trail.id, others);
  const peers = same ? [] : peersOf(trail, others).slice(0, MAX_PEERS);
  // Another job may rightly take another path, so it counts only if it went through a queue.
  const queued = peers.flatMap((one) => trailOf(one, others) ?? []).filter(({ takes }) => calm ?? takes.length > 0);
  const finished = same ?? queued.sort((a, b) => b.steps.length - a.steps.length)[0];
  const missing = finished && missingWrite(trail, finished, focus);
  return finished && missing && { trail, finished, missing, all };
}
