/** Lets runs of real programs resume from snapshots. Any run outside `withSnapshots` boots from nothing. */

export interface SnapshotUse {
  /** Whether later runs may also share what follows the setup, as attempts to shrink do. */
  readonly keepsBranches: boolean;
  /** Fewer system calls than this are repeated sooner than they are saved. */
  readonly minCalls?: number;
}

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

export const snapshotUse = (): SnapshotUse | undefined => (snapshotCounts.hasDiverged ? undefined : use);

/** `act` must be synchronous. If an instance diverges, it is called again without snapshots. */
export function withSnapshots<Result>(wanted: SnapshotUse, act: () => Result): Result {
  if (snapshotCounts.hasDiverged) return act();
  const before = use;
  use = wanted;
  try {
    const result = act();
    if (!snapshotCounts.hasDiverged) return result;
  } catch (error) {
    if (!snapshotCounts.hasDiverged) throw error;
  } finally {
    use = before;
  }
  return act();
}
