/** Which steps follow a write to its replicas: a write, a stale read, a catch-up and a violated `converged`. */
import type { CausalOperation, MechanismQuery } from "../../../sim/explain/figure/mechanism/model.ts";
import { catchUpsOf } from "../../../sim/explain/list/catch-ups.ts";
import { divergenceQuery, type SpreadQuery } from "../../../sim/explain/spread/model.ts";
import type { Step } from "../../../sim/explain/steps/index.ts";
import type { Run } from "../run.ts";

/** `causes` is what the step draws otherwise. */
export function withSpread(run: Run, at: number, causes: MechanismQuery | undefined): MechanismQuery | undefined {
  const step = run.story.summary?.steps[at];
  // A catch-up's event is only the last one of its instant, so that event's causes may be unrelated.
  const catchUp = step && ofCatchUp(run, step);
  if (catchUp !== undefined) return { event: step!.event, operations: [], isOnlySpread: true, follows: catchUp };

  const follows = step && (ofDivergence(run, at) ?? ofRepair(run, step) ?? ofOperation(run, step, causes));
  if (follows === undefined) return causes;
  return { event: step!.event, operations: [], isOnlySpread: causes === undefined, ...causes, follows };
}

function ofDivergence({ story: { result, summary } }: Run, at: number): SpreadQuery | undefined {
  return summary?.missedWrite !== undefined && at === summary.focus ? divergenceQuery(result!.expectations) : undefined;
}

const catchUpsIn = ({ story: { result, summary } }: Run) =>
  summary?.catchUps ?? (result === undefined ? [] : catchUpsOf(result));

function ofCatchUp(run: Run, { kind, timeNs }: Step): SpreadQuery | undefined {
  const finished = kind === "recovery" ? catchUpsIn(run).find(({ untilNs }) => untilNs === timeNs) : undefined;
  if (finished === undefined || timeNs === finished.sinceNs) return undefined;

  const replicas = finished.lagging.map(({ replica }) => replica);
  return { type: "catchUp", replicas, sinceNs: finished.sinceNs, untilNs: timeNs };
}

/** A step during a catch-up, such as a read repair, is about what its message brought. */
function ofRepair(run: Run, { kind, timeNs, event }: Step): SpreadQuery | undefined {
  if (kind !== "recovery") return undefined;

  const receiver = run.kindOf(event) === "deliver" ? run.nodes[run.nodeOf(event)] : undefined;
  const isBehind = catchUpsIn(run).some(({ lagging, sinceNs }) => {
    const lag = lagging.find(({ replica }) => replica === receiver);
    return lag !== undefined && sinceNs < timeNs && timeNs <= sinceNs + (lag.afterNs ?? Infinity);
  });
  return isBehind ? { type: "catchUp", replicas: [receiver!], sinceNs: timeNs - 1, untilNs: timeNs } : undefined;
}

/** The example of a period is about its own messages. So is a write that waited or failed, unless it has a conflict. */
function ofOperation(run: Run, { kind, handler }: Step, causes: MechanismQuery | undefined): SpreadQuery | undefined {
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
