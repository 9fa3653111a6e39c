/** Which steps follow a write to its replicas: a write, a stale read, a catch-up and a violated `converged`. */
import type { MechanismQuery } from "../../../sim/explain/figure/mechanism/model.ts";
import type { FigureOperation } from "../../../sim/explain/figure/model.ts";
import { divergenceQuery, type SpreadQuery } from "../../../sim/explain/spread/model.ts";
import type { Step } from "../../../sim/explain/steps/index.ts";
import { operationsBetween } from "../../panels/plot/outline.ts";
import type { Run } from "../run.ts";

/** `causes` is what the step draws otherwise. */
export function withSpread(run: Run, at: number, causes: MechanismQuery | undefined): MechanismQuery | undefined {
  const step = run.story.summary?.steps[at];
  const follows = step && (ofDivergence(run, at) ?? ofCatchUp(run, step) ?? ofOperation(run, step, causes));
  if (follows === undefined) return causes;
  return { event: step!.event, operations: [], isOnlySpread: causes === undefined, ...causes, follows };
}

function ofDivergence({ story: { result, summary } }: Run, at: number): SpreadQuery | undefined {
  return summary?.missedWrite !== undefined && at === summary.focus ? divergenceQuery(result!.expectations) : undefined;
}

function ofCatchUp(run: Run, { kind, timeNs, event }: Step): SpreadQuery | undefined {
  if (kind !== "recovery") return undefined;

  for (const { catchUp = [], untilNs: sinceNs } of run.story.result?.impact?.groups ?? []) {
    if (sinceNs === null || timeNs <= sinceNs) continue;
    const lagging = catchUp.filter(({ behind, afterNs }) => behind > 0 && timeNs <= sinceNs + (afterNs ?? Infinity));
    const last = lagging.filter(({ afterNs }) => afterNs !== null && sinceNs + afterNs === timeNs);
    if (last.length > 0)
      return { type: "catchUp", replicas: last.map(({ replica }) => replica), sinceNs, untilNs: timeNs };

    // A step during the catch-up, such as a read repair, is about what its message brought.
    const receiver = run.kindOf(event) === "deliver" ? run.nodes[run.nodeOf(event)] : undefined;
    const isBehind = lagging.some(({ replica }) => replica === receiver);
    if (isBehind) return { type: "catchUp", replicas: [receiver!], sinceNs: timeNs - 1, untilNs: timeNs };
  }
  return undefined;
}

/** A write that waited or failed is about its own messages, and so is the example of such a period. */
function ofOperation(run: Run, { kind, handler }: Step, causes: MechanismQuery | undefined): SpreadQuery | undefined {
  if (causes === undefined || causes.example !== undefined || handler !== undefined) return undefined;
  const { event, operations } = causes;
  const [operation, missed] = operations;

  if (operation === undefined) return run.kindOf(event) === "emit" ? { type: "write", event } : undefined;
  if (missed !== undefined) {
    const read = operationsBetween(run, operation.id, operation.id).find(({ id }) => id === operation.id);
    return read && ofStaleRead(read);
  }
  return kind === "event" && operation.fate === "served" ? { type: "write", event: operation.endEvent } : undefined;
}

/** Undefined unless it is a stale read, and the write that it missed is known. */
export function ofStaleRead({ stale, related, answeredBy, endNs }: FigureOperation): SpreadQuery | undefined {
  if (stale === undefined || related === undefined || answeredBy === undefined) return undefined;
  return { type: "read", write: related.id, replica: answeredBy, atNs: endNs };
}
