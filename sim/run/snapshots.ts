/** Lets runs of real programs resume from snapshots. By default a run boots from nothing. */

export interface SnapshotUse {
  /** Whether later runs may also share what follows the setup, as attempts to shrink do. */
  readonly keepsBranches: boolean;
  /**
   * For a search that is likely to be repeated in full. The `search` is saved where it begins to skip attempts of
   * `check`, and its `repeat` resumes from there. Without this, both start at the end of the setup.
   */
  readonly pairing?: "search" | "repeat";
  /** Fewer system calls than this are repeated sooner than they are saved. */
  readonly minCalls?: number;
  /** Programs report marks even to a run without a tracer, so that it can share the snapshots of a run with one. */
  readonly hasMarks?: boolean;
  /** The run boots from nothing, and only leaves snapshots for later ones. */
  readonly isFresh?: boolean;
}

/** For the reruns of a failure that is being explained. */
export const EXPLAINING: SnapshotUse = { keepsBranches: true, hasMarks: true };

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

let use: SnapshotUse | undefined;

/** A run that records marks explains a failure, so reruns will follow it. */
export function snapshotUse(recordsMarks: boolean): SnapshotUse | undefined {
  if (snapshotCounts.hasDiverged) return undefined;
  return use ?? (recordsMarks ? { ...EXPLAINING, isFresh: true } : undefined);
}

/** Applies to the instances that start until the result is called. */
export function useSnapshots(wanted: SnapshotUse | undefined): () => void {
  const before = use;
  use = wanted;
  return () => void (use = before);
}

/** `act` must be synchronous. If an instance diverges, it is called again without snapshots. */
export function withSnapshots<Result>(wanted: SnapshotUse, act: () => Result): Result {
  if (snapshotCounts.hasDiverged) return act();
  const restore = useSnapshots(wanted);
  try {
    const result = act();
    if (!snapshotCounts.hasDiverged) return result;
  } catch (error) {
    if (!snapshotCounts.hasDiverged) throw error;
  } finally {
    restore();
  }
  return act();
}
