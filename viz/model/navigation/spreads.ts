/**
 * Decides which steps also show a "spread": how a write reached, or did not reach, its replicas. That applies to a
 * write, a stale read, a replica's catch-up, and a violation of `converged`.
 *
 * A step is one line of the run's summary. Its `MechanismQuery` asks the worker for the messages that caused it. The
 * query's `follows` adds the spread, and `isOnlySpread` omits those messages.
 */
import type { CausalOperation, MechanismQuery } from "../../../sim/explain/figure/mechanism/model.ts";
import { catchUpsOf } from "../../../sim/explain/list/catch-ups.ts";
import { divergenceQuery, type SpreadQuery } from "../../../sim/explain/spread/model.ts";
import type { Step } from "../../../sim/explain/steps/index.ts";
import type { Run } from "../run.ts";

/** Adds a spread to `causes`, the query that the step has otherwise. `at` is the step's index. */
export function withSpread(run: Run, at: number, causes: MechanismQuery | undefined): MechanismQuery | undefined {
  const step = run.story.summary?.steps[at];
  if (step === undefined) return causes;

  // A catch-up's event is only the last one of its instant, so that event's causes may be unrelated.
  const catchUp = catchUpSpread(run, step);
  if (catchUp !== undefined) return { event: step.event, operations: [], isOnlySpread: true, follows: catchUp };

  const follows = divergenceSpread(run, at) ?? repairSpread(run, step) ?? operationSpread(run, step, causes);
  if (follows === undefined) return causes;
  return { event: step.event, operations: [], isOnlySpread: causes === undefined, ...causes, follows };
}

/** For the summary's main step, if the run is about a write that some replica missed. */
function divergenceSpread({ story: { result, summary } }: Run, at: number): SpreadQuery | undefined {
  return summary?.missedWrite !== undefined && at === summary.focus ? divergenceQuery(result!.expectations) : undefined;
}

const catchUpsIn = ({ story: { result, summary } }: Run) =>
  summary?.catchUps ?? (result === undefined ? [] : catchUpsOf(result));

/** For the step at which lagging replicas have caught up: how the writes that they lacked reached them. */
function catchUpSpread(run: Run, { kind, timeNs }: Step): SpreadQuery | undefined {
  const finished = kind === "recovery" ? catchUpsIn(run).find(({ untilNs }) => untilNs === timeNs) : undefined;
  if (finished === undefined || timeNs === finished.sinceNs) return undefined;

  const replicas = finished.lagging.map(({ replica }) => replica);
  return { type: "catchUp", replicas, sinceNs: finished.sinceNs, untilNs: timeNs };
}

/**
 * For a delivery to a replica that is still behind, such as a read repair: the writes that it brought in that
 * instant.
 */
function repairSpread(run: Run, { kind, timeNs, event }: Step): SpreadQuery | undefined {
  if (kind !== "recovery") return undefined;

  const receiver = run.kindOf(event) === "deliver" ? run.nodes[run.nodeOf(event)] : undefined;
  const isBehind = catchUpsIn(run).some(({ lagging, sinceNs }) => {
    const lag = lagging.find(({ replica }) => replica === receiver);
    if (lag === undefined) return false;
    const caughtUpNs = sinceNs + (lag.afterNs ?? Infinity);
    return sinceNs < timeNs && timeNs <= caughtUpNs;
  });
  return isBehind ? { type: "catchUp", replicas: [receiver!], sinceNs: timeNs - 1, untilNs: timeNs } : undefined;
}

/**
 * For a step about a write or a stale read. A step that sums up a period (it has an `example`) gets no spread. A write
 * that was not served promptly gets one only if it has a conflict (`isOnlyConflict`).
 */
function operationSpread(
  run: Run,
  { kind, handler }: Step,
  causes: MechanismQuery | undefined,
): SpreadQuery | undefined {
  if (causes === undefined || causes.example !== undefined || handler !== undefined) return undefined;
  const { event, operations } = causes;
  const [operation] = operations;

  if (operation === undefined) return run.kindOf(event) === "emit" ? { type: "write", event } : undefined;
  if (operation.stale !== undefined) return ofStaleRead(operation);
  if (kind !== "event") return undefined;
  return { type: "write", event: operation.endEvent, isOnlyConflict: operation.fate !== "served" };
}

/** Undefined unless it is a stale read. */
export function ofStaleRead({ id, endEvent, stale }: CausalOperation): SpreadQuery | undefined {
  return stale && { type: "read", read: id, write: stale.missed, event: endEvent };
}
