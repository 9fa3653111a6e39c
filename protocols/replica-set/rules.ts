/** The rules that mutants replace. */
import { isLater, opTimeAt } from "./oplog.ts";
import type { Options } from "./options.ts";
import type { Of, State } from "./state.ts";

export interface Rules {
  /** Whether a candidate's oplog is at least as recent as the voter's. */
  isUpToDate(request: Of<"RequestVotes">, voter: State): boolean;
  /** Whether a secondary takes entries from a primary of this term. Called for each batch. */
  acceptsTerm(primaryTerm: number, ownTerm: number): boolean;
  /** How much of the primary's commit point a secondary may adopt. */
  commitPoint(primaryCommitted: number, secondary: State): number;
  /** How much of the oplog a read sees, by its read concern. Called for each read. */
  snapshotLength(state: State, options: Options): number;
  /** The cluster time of a new entry. Called whenever the primary appends one. */
  nextTime(clusterTime: number, now: number): number;
  /** The oplog's length after an earlier attempt of this write. */
  earlierAttempt(state: State, operation: number): number | undefined;
  /** Whether the primary confirms that it still leads. Called before it answers a linearizable read. */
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
