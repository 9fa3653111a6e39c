/** Lets runs of real programs resume from snapshots. By default a run boots from nothing. */
import type { SnapshotUse } from "../runtime/program-settings.ts";

/** For the reruns of a failure that is being explained. */
export const EXPLAINING = { snapshots: { keepsBranches: true, hasMarks: true } };

/** What this process has done. */
export const snapshotCounts = {
  saves: 0,
  resumes: 0,
  /** Requests that were answered as in an earlier run, without the program. */
  recalled: 0,
  /** By the reason. */
  declined: new Map<string, number>(),
  /** A run with snapshots has differed from one without. No later run uses snapshots. */
  hasDiverged: false,
};

/** A run that records marks explains a failure, so reruns will follow it. */
export function snapshotUse(use: SnapshotUse | undefined, recordsMarks: boolean): SnapshotUse | undefined {
  if (snapshotCounts.hasDiverged) return undefined;
  return use ?? (recordsMarks ? { ...EXPLAINING.snapshots, isFresh: true } : undefined);
}

/** `act` must be synchronous. If an instance diverges, it is called again without snapshots. */
export function repeatIfDiverged<Result>(act: () => Result): Result {
  if (snapshotCounts.hasDiverged) return act();
  try {
    const result = act();
    if (!snapshotCounts.hasDiverged) return result;
  } catch (error) {
    if (!snapshotCounts.hasDiverged) throw error;
  }
  return act();
}
