/** The rules that mutants replace. */
import { isLater, opTimeAt } from "./oplog.ts";
import type { Options } from "./options.ts";
import type { Of, State } from "./state.ts";

export interface Rules {
  /** Whether a candidate's oplog is at least as recent as the voter's. */
  isUpToDate(request: Of<"RequestVotes">, voter: State): boolean;
  acceptsTerm(primaryTerm: number, ownTerm: number): boolean;
  /** How much of the primary's commit point a secondary may adopt. */
  commitPoint(primaryCommitted: number, secondary: State): number;
  snapshotLength(state: State, options: Options): number;
  nextTime(clusterTime: number, now: number): number;
  /** The oplog's length after an earlier attempt of this write. */
  earlierAttempt(state: State, operation: number): number | undefined;
  confirmsLeadership(): boolean;
  /** Whether a response to this operation advances the session's operation time. */
  advancesSession(f: string): boolean;
}

export const rules: Rules = {
  isUpToDate: ({ last }, { oplog }) => !isLater(opTimeAt(oplog, oplog.length), last),
  acceptsTerm: (primaryTerm, ownTerm) => primaryTerm === ownTerm,
  // Beyond `matched` the secondary may be on a branch that is about to be rolled back.
  commitPoint: (primaryCommitted, { matched }) => Math.min(primaryCommitted, matched),
  snapshotLength: ({ committed, oplog }, { readConcern }) => (readConcern === "majority" ? committed : oplog.length),
  nextTime: (clusterTime, now) => Math.max(clusterTime + 1, now),
  earlierAttempt: ({ written }, operation) => written.get(operation),
  confirmsLeadership: () => true,
  advancesSession: () => true,
};
