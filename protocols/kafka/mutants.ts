/** Bugs that Kafka or a system like it has had, or that its specifications guard against. */
import type { Mutant } from "../../sim/protocol.ts";
import { endOf, epochEnd, firstWhere } from "./batch.ts";
import { call } from "./client/connection.ts";
import type { Sender } from "./client/state.ts";
import { endTransaction, reportOutcome } from "./client/outcome.ts";
import { rules, type Rules } from "./rules.ts";
import { OFFSETS } from "./topics.ts";

type Mutants = {
  readonly [name: string]: Pick<Mutant, "summary" | "needs" | "requires"> & { readonly rules: Partial<Rules> };
};

const replication: Mutants = {
  "truncates-to-high-watermark": {
    summary: "A new follower truncates to its own high watermark, which trails the leader's (KIP-101).",
    rules: { endAsNewFollower: (state, partition) => state.highWatermarks[partition]! },
  },
  "one-epoch-lookup": {
    summary: "Truncates to where the leader's epochs end, without finding an epoch that both logs have (KIP-279).",
    rules: {
      findDivergence(state, partition, { offset, lastEpoch }) {
        const found = epochEnd(state.logs[partition]!, lastEpoch);
        return found.end < offset ? found : undefined;
      },
      commonEnd: (_, __, { end }) => end,
    },
  },
  "fetch-epoch-unchecked": {
    summary: "A leader accepts fetches from any leader epoch (KIP-320).",
    rules: { isInLeaderEpoch: (state, partition) => partition in state.leading },
  },
  "counts-diverged-follower": {
    summary: "The high watermark counts a follower that still has an older epoch's records to truncate.",
    rules: { provesProgress: () => true },
  },
  "ignores-pending-isr": {
    summary: "The high watermark ignores a follower whose addition to the ISR is still pending.",
    rules: { maximalIsr: (state, partition) => state.partitions[partition]!.isr },
  },
  "commits-below-min-isr": {
    summary: "The high watermark advances while the ISR is below the minimum, so ELR members fall behind it (KIP-966).",
    needs: { minInsyncReplicas: 2 },
    rules: { mayCommit: () => true },
  },
  "joins-isr-at-stale-watermark": {
    summary:
      "A new leader admits a follower that has reached its stale high watermark, but not the start of its epoch.",
    rules: { hasCaughtUp: (state, partition, end) => end >= state.highWatermarks[partition]! },
  },
  "progress-survives-epoch": {
    summary: "A leader that is elected again keeps what it knew of its followers.",
    rules: {
      resetProgress(state, partition) {
        if (!(partition in state.progress)) rules.resetProgress(state, partition);
      },
    },
  },
  "broker-epoch-unchecked": {
    summary: "The controller adds a follower to the ISR although it has restarted since it caught up (KIP-903).",
    rules: { mayJoinIsr: (registration) => registration?.fenced === false },
  },
  "partition-epoch-unchecked": {
    summary: "The controller applies an ISR change that was based on older metadata.",
    rules: { isCurrentProposal: () => true },
  },
  "stale-fetch-response": {
    summary: "A follower applies a fetch response without checking its leader epoch and offset.",
    rules: { isExpected: () => true },
  },
  "truncates-twice": {
    summary: "A follower matches a fetch response by its offset alone, so a duplicate truncates committed records.",
    rules: {
      isExpected: (state, partition, { leaderEpoch, offset }) =>
        leaderEpoch === state.partitions[partition]?.leaderEpoch && offset === state.ends[partition],
    },
  },
  "reads-to-log-end": {
    summary: "Consumers can read beyond the high watermark.",
    rules: { readableEnd: (state, partition) => state.ends[partition]! },
  },
};

const producers: Mutants = {
  "ambiguous-send-fails": {
    summary: "The producer reports a definite failure for a batch that a broker may have appended.",
    needs: { retries: 1 },
    rules: { outcomeOfFailure: () => "fail" },
  },
  "retry-gets-new-sequence": {
    summary: "A retried batch gets a new sequence number.",
    rules: { sequenceOf: (state, partition, batch) => rules.sequenceOf(state, partition, { ...batch, sequence: -1 }) },
  },
  "remembers-one-batch": {
    summary: "A leader remembers only each producer's last batch, although five may be in flight.",
    rules: { deduplicatedBatches: () => 1 },
  },
  "new-leader-forgets-producers": {
    summary: "A new leader does not rebuild the producers' sequence numbers from its log.",
    rules: {
      loadProducers(state, partition, ctx) {
        rules.loadProducers(state, partition, ctx);
        state.producers[partition] = {};
      },
    },
  },
  "sequence-gaps-accepted": {
    summary: "A leader appends a batch although the one before it is missing.",
    rules: {
      checkSequence(known, producer) {
        const verdict = rules.checkSequence(known, producer);
        return verdict === "gap" ? "next" : verdict;
      },
    },
  },
  "one-epoch-for-all-transactions": {
    summary: "The producer epoch stays the same, so a delayed request can affect the next transaction (KIP-890).",
    needs: { transactional: true },
    rules: { epochAfterTransaction: (epoch) => epoch, hasMarker: () => false },
  },
  "late-produce-accepted": {
    summary: "A leader appends a transaction's batch after its marker, which leaves the transaction hanging (KIP-890).",
    needs: { transactional: true },
    rules: { isFencedProducer: () => false },
  },
  "aborts-after-commit-timeout": {
    summary: "When a commit gets no response, the client aborts and reports that the transaction failed.",
    needs: { transactional: true, isolationLevel: "read_committed" },
    rules: {
      retryCall(state, slot, ctx) {
        const request = state.calls[slot];
        if (request?.type !== "EndTxn" || request.outcome === "abort") return rules.retryCall(state, slot, ctx);
        reportOutcome(state as Sender, "abort", ctx);
        endTransaction(state as Sender, "abort", ctx);
      },
    },
  },
  "init-does-not-fence": {
    summary: "A new producer gets the epoch that the previous one with its transactional id still uses.",
    needs: { transactional: true, sharedTransactionalId: true },
    rules: { epochAfterInit: (epoch) => epoch },
  },
};

const consumers: Mutants = {
  "offsets-outside-transaction": {
    summary: "Offsets are committed on their own, so they stay when the transaction with the output aborts.",
    needs: { commit: "transaction" },
    rules: {
      commitInTransaction: (state, ctx) =>
        call(state, "commit", { type: "OffsetCommit", ...state.transactionOffsets! }, ctx),
    },
  },
  "no-rewind-after-abort": {
    summary: "A consumer keeps its position after its transaction aborts.",
    needs: { commit: "transaction" },
    rules: { rewind() {} },
  },
  "old-generation-commits": {
    summary: "The coordinator accepts commits from consumers that are no longer members.",
    rules: { checkCommitter: (state) => (OFFSETS in state.leading ? "" : "NOT_LEADER_OR_FOLLOWER") },
  },
  "assigns-before-revoked": {
    summary: "A cooperative rebalance assigns a partition before its owner has revoked it.",
    needs: { partitionAssignmentStrategy: "cooperative-sticky" },
    rules: { withholdMoving: (target) => target },
  },
  "revokes-without-commit": {
    summary: "A consumer gives up its partitions first, so the work that it has finished is done again.",
    rules: { commitsBeforeRevoking: () => false },
  },
  "no-poll-watchdog": {
    summary: "Heartbeats go on while the poll loop is stuck.",
    requires: "records that take longer than maxPollInterval",
    rules: { hasMissedPoll: () => false },
  },
  "lag-at-commit-time": {
    summary: "Lag is computed when offsets are committed, so a consumer that has stopped shows none.",
    rules: {
      lagEnd(state, partition, ctx, request) {
        const log = state.logs[partition]!;
        const endThen = endOf(log.at(firstWhere(log, ({ time }) => time > request.committedAt) - 1));
        return Math.min(endThen, rules.lagEnd(state, partition, ctx, request));
      },
    },
  },
  "lag-to-high-watermark": {
    summary: "The lag of a read_committed group includes records that an open transaction hides from it.",
    needs: { transactional: true, isolationLevel: "read_committed" },
    rules: { lagEnd: (state, partition) => state.highWatermarks[partition]! },
  },
};

const streams: Mutants = {
  "idle-partition-holds-watermark": {
    summary: "An idle partition still holds the watermark back.",
    needs: { window: "200ms", idleTimeout: "300ms" },
    rules: { isIdle: () => false },
  },
  "no-input-means-end-of-time": {
    summary: "A consumer without active partitions advances its watermark to the maximum.",
    needs: { window: "200ms" },
    rules: { combineWatermarks: (watermarks) => Math.min(Number.MAX_SAFE_INTEGER, ...watermarks) },
  },
  "late-records-vanish": {
    summary: "Late records are dropped without being counted.",
    needs: { window: "200ms", eventDelay: "0s..1s" },
    rules: { dropLate() {} },
  },
  "checks-last-schema-only": {
    summary: "A transitive compatibility rule checks a new schema only against the previous one.",
    needs: { compatibility: "BACKWARD_TRANSITIVE" },
    rules: { versionsToCheck: (version) => [version - 1] },
  },
};

const SHORT_RETENTION = { retention: "600ms", retentionCheckInterval: "100ms", segment: "300ms" };

const expiry: Mutants = {
  "transactions-never-expire": {
    summary: "The coordinator never aborts a transaction, so one whose producer has crashed hangs.",
    requires: "a transactional producer that stays down",
    rules: { hasExpired: () => false },
  },
  "segment-expires-with-first-record": {
    summary: "A segment is deleted when its oldest record expires, together with its younger ones.",
    needs: SHORT_RETENTION,
    rules: { segmentTime: ([first]) => first!.time },
  },
  "lag-from-log-start": {
    summary: "Lag leaves out the records that retention deleted before the group read them.",
    needs: SHORT_RETENTION,
    rules: { lagStart: (state, partition, committed) => Math.max(committed, state.starts[partition]!) },
  },
  "offsets-expire-while-in-use": {
    summary: "Offsets expire after their last commit, although the group still has members (KIP-211).",
    needs: { offsetsRetention: "200ms", offsetsRetentionCheckInterval: "100ms" },
    rules: { offsetsUnusedSince: (state, group) => state.committedAt[group] },
  },
  "resets-despite-none": {
    summary: "A consumer with `autoOffsetReset: none` skips deleted records without an error.",
    requires: "an expectation on consumers.failed",
    rules: { mayReset: () => true },
  },
  "poll-checked-at-heartbeats": {
    summary: "A consumer notices a missed poll only when a heartbeat is due.",
    requires: "an expectation on poll.timeouts",
    rules: { watchPoll() {} },
  },
  "new-partitions-unassigned": {
    summary: "A consumer that finds new partitions does not rejoin, so they have no consumer.",
    requires: "an expectation on lag",
    rules: { findsNewPartitions: () => false },
  },
};

export const mutants: Mutants = { ...replication, ...producers, ...consumers, ...streams, ...expiry };
