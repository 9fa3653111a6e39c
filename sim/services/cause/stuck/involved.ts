/**
 * The calls and faults behind a job that never finished, so that shrinking can try those first. It makes no rerun. The
 * job is the one that the assertion's message names. If no worker took it, a blocker is another job of its queue that
 * was taken and never finished.
 */
import type { Exchange, Fault } from "../../../explain/data/exchange.ts";
import { endpointName } from "../../../explain/names.ts";
import { ancestryOf, Focus, type FailedAssertion } from "../data/focus.ts";
import type { Recording } from "../data/recorder.ts";
import { asTaken, blockersOf } from "./blockers.ts";
import { faultsOnHolder } from "./job.ts";
import { namedJob, unfinishedJob } from "./unfinished.ts";

export interface StuckOutline {
  /** The `operation` of the calls that queued the job and its blocker. Empty if `setup` did. */
  readonly calls: readonly number[];
  /** The `fault` of the events of those that hit the worker. */
  readonly faults: readonly number[];
  /** The fault that ended the worker, and the statement that the worker had yet to send, if another job shows it. */
  readonly interruption?: { readonly fault: number; readonly statement: string; readonly server: string };
}

const callOf = ({ work }: Exchange): number | undefined => ancestryOf(work).at(-1)?.operation;

/** Undefined unless a fault hit the worker that had the job, or that had its likeliest blocker. */
export function stuckOutline(recording: Recording, failure: FailedAssertion): StuckOutline | undefined {
  if (recording.faults.length === 0) return undefined;
  const focus = new Focus(recording, failure);
  const named = namedJob(focus);
  if (named === undefined) return undefined;

  const finished = unfinishedJob(focus, () => undefined, named)?.finished;
  const held =
    asTaken(named.trail, finished, focus) ?? blockersOf({ ...named, ...(finished && { finished }) }, focus)[0];
  if (held === undefined) return undefined;

  const { end, fault } = faultsOnHolder(held.take, held, focus);
  const faults = [fault, end].filter(
    (candidate): candidate is Fault => candidate !== undefined && candidate.fault >= 0,
  );
  if (faults.length === 0) return undefined;

  const { statement, server = -1 } = held.missing ?? {};
  const interruption = end !== undefined &&
    statement !== undefined && { fault: end.fault, statement, server: endpointName(server, recording.names) };
  return {
    calls: [held.trail, named.trail].flatMap(({ enqueue }) => callOf(enqueue) ?? []),
    faults: faults.map((candidate) => candidate.fault),
    ...(interruption && { interruption }),
  };
}
