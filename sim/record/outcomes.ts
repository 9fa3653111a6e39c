/** How an operation ended for its client. It has one outcome, and every line of a report or a replay counts these. */

/**
 * - `mismatch`: a compare-and-set found another value. `refused`: a business error that the protocol declares.
 * - `failed`: an error, without an effect.
 * - `timedOut`: the client's timeout expired. `unknown`: any other end after which it may have taken effect.
 * - `pending`: it was waiting when the run ended, whatever became of it afterwards.
 */
export type OperationOutcome = "ok" | "mismatch" | "refused" | "failed" | "timedOut" | "unknown" | "pending";
export type OutcomeCounts = Readonly<Record<OperationOutcome, number>>;

/** For an `info` event with this reason. */
export function unknownOutcomeOf(reason: string): "timedOut" | "unknown" | "pending" {
  if (reason === "timeout") return "timedOut";
  return reason === "end of run" ? "pending" : "unknown";
}

export function countOutcomes(outcomes: Iterable<OperationOutcome>): OutcomeCounts {
  const counts = { ok: 0, mismatch: 0, refused: 0, failed: 0, timedOut: 0, unknown: 0, pending: 0 };
  for (const outcome of outcomes) counts[outcome] += 1;
  return counts;
}
