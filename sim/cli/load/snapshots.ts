/** Lets all runs of a command resume from snapshots. No other run of this process may start meanwhile. */
import { snapshotCounts, useSnapshots, type SnapshotUse } from "../../run/snapshots.ts";

/** If an instance diverges, `act` is called again without snapshots. */
export async function withSnapshotsAsync<Result>(wanted: SnapshotUse, act: () => Promise<Result>): Promise<Result> {
  if (snapshotCounts.hasDiverged) return act();
  const restore = useSnapshots(wanted);
  try {
    const result = await act();
    if (!snapshotCounts.hasDiverged) return result;
  } catch (error) {
    if (!snapshotCounts.hasDiverged) throw error;
  } finally {
    restore();
  }
  return act();
}
