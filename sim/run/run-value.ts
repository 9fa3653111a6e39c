/** What the library's `run` returns. */
import type { HistoryEvent } from "../check/history.ts";
import type { RunResult } from "../result/result.ts";

/** One run: its result, as `splitbrain run --json` prints it, and what the clients saw. `Name` is a metric's name. */
export interface MeasuredRun<Name = string> extends Omit<RunResult, "files" | "wallTimeMs"> {
  readonly history: readonly HistoryEvent[];
  /**
   * A metric by its name in `expect`, with durations in nanoseconds. Null if there was nothing to measure, or if it had
   * not ended. Throws a RangeError for an unknown name. For a period or percentile that it lacks, the run is repeated.
   */
  metric(name: Name): number | null;
}

/** A run whose metrics the compiler does not know. */
export type RunValue = MeasuredRun;
