/** For a command whose runs resume from snapshots. */
import { snapshotCounts } from "../../run/snapshots.ts";

/** If an instance diverges, `act` is called again without snapshots. */
export async function repeatIfDivergedAsync<Result>(act: () => Promise<Result>): Promise<Result> {
  if (snapshotCounts.hasDiverged) return act();
  try {
    const result = await act();
    if (!snapshotCounts.hasDiverged) return result;
  } catch (error) {
    if (!snapshotCounts.hasDiverged) throw error;
  }
  return act();
}
