/** The rules that mutants replace. Each is defined next to the code that uses it. */
import { withholdMoving } from "./broker/assignors.ts";
import { findDivergence, isInLeaderEpoch, provesProgress, readableEnd } from "./broker/fetch.ts";
import { commonEnd, endAsNewFollower, isExpected } from "./broker/follower.ts";
import { checkMembership } from "./broker/groups.ts";
import { hasCaughtUp, maximalIsr, mayCommit, resetProgress } from "./broker/leader.ts";
import { segmentTime } from "./broker/log.ts";
import { lagEnd, lagStart, offsetsUnusedSince } from "./broker/offsets.ts";
import { checkSequence, deduplicatedBatches, hasMarker, isFencedProducer, loadProducers } from "./broker/producers.ts";
import { epochAfterInit, epochAfterTransaction, hasExpired } from "./broker/transactions.ts";
import { retryCall } from "./client/connection.ts";
import { rewind } from "./client/consumer.ts";
import { mayReset } from "./client/fetcher.ts";
import { commitsBeforeRevoking, findsNewPartitions, hasMissedPoll, watchPoll } from "./client/membership.ts";
import { applicationVersion, versionsToCheck } from "./client/schemas.ts";
import { outcomeOfFailure, sequenceOf } from "./client/sender.ts";
import { commitInTransaction } from "./client/transaction.ts";
import { combineWatermarks, dropLate, isIdle } from "./client/windows.ts";
import { isCurrentProposal, mayJoinIsr } from "./controller/changes.ts";

export const rules = {
  // Replication.
  isCurrentProposal,
  mayJoinIsr,
  maximalIsr,
  mayCommit,
  hasCaughtUp,
  resetProgress,
  isInLeaderEpoch,
  findDivergence,
  provesProgress,
  endAsNewFollower,
  commonEnd,
  isExpected,
  readableEnd,
  segmentTime,
  // Producers and transactions.
  outcomeOfFailure,
  sequenceOf,
  checkSequence,
  deduplicatedBatches,
  loadProducers,
  isFencedProducer,
  hasMarker,
  epochAfterInit,
  epochAfterTransaction,
  hasExpired,
  /** Sends a client's request again. Called when its timer fires. */
  retryCall,
  commitInTransaction,
  rewind,
  // Groups.
  checkCommitter: checkMembership,
  withholdMoving,
  commitsBeforeRevoking,
  hasMissedPoll,
  watchPoll,
  findsNewPartitions,
  /** Whether a consumer may reset its offset. Called if it has none, or one that is out of range. */
  mayReset,
  offsetsUnusedSince,
  lagStart,
  lagEnd,
  // Streams.
  isIdle,
  combineWatermarks,
  /** Handles a record whose window has closed. Called when such a record is processed. */
  dropLate,
  applicationVersion,
  versionsToCheck,
};

export type Rules = typeof rules;
