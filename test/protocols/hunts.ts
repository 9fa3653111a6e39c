/** For each mutant, a scenario that exposes it, and the invariants or expectations that must catch it. */
import { causalStoreHunts } from "./causal-store/hunts.ts";
import { chainHunts } from "./chain/hunts.ts";
import { crdtHunts } from "./crdt/hunts.ts";
import { epaxosHunts } from "./epaxos/hunts.ts";
import { gossipHunts } from "./gossip/hunts.ts";
import { multiPaxosHunts } from "./multi-paxos/hunts.ts";
import { hotStuffHunts } from "./hotstuff/hunts.ts";
import { kafkaHunts } from "./kafka/hunts.ts";
import { outboxHunts } from "./outbox/hunts.ts";
import { primaryBackupHunts } from "./primary-backup/hunts.ts";
import { quorumStoreHunts } from "./quorum-store/hunts.ts";
import { replicaSetHunts } from "./replica-set/hunts.ts";
import { shardedTransactionsHunts } from "./sharded-transactions/hunts.ts";
import { viewstampedHunts } from "./viewstamped/hunts.ts";
import { workQueueHunts } from "./work-queue/hunts.ts";
import { workflowHunts } from "./workflow/hunts.ts";
import { isCaught } from "./running.ts";

interface Hunt {
  readonly scenario: string;
  /** Any of these counts. */
  readonly by: readonly string[];
}

const faults = (name: string): string => `test/protocols/raft/faults/${name}.yaml`;
/** A history in which each thing goes wrong at a moment of its own. */
const history = (name: string): string => `test/protocols/mutant-histories/${name}.yaml`;
const partition = "scenarios/lww-register/partition-heals.yaml";
const SEEDS = 8;
/** Fewer of a history, because its faults are the same under every seed. */
const SEEDS_OF_A_HISTORY = 3;
export const seedsOf = (scenario: string): number =>
  scenario.includes("/mutant-histories/") ? SEEDS_OF_A_HISTORY : SEEDS;

const wrongLeader = ["leader completeness", "election safety"];
export const hunts: { readonly [mutant: string]: Hunt } = {
  "raft/takes-over-without-votes": { scenario: history("raft/handed-over-apart"), by: ["election safety"] },
  "raft/hands-over-to-anybody": { scenario: history("raft/successor-behind"), by: ["elections.started"] },
  "raft/double-vote": { scenario: faults("elections"), by: ["one vote a term", "election safety"] },
  "raft/vote-forgotten-on-append": { scenario: history("raft/late-request"), by: ["election safety"] },
  "raft/duplicate-vote-counted-twice": { scenario: faults("flapping"), by: wrongLeader },
  "raft/stale-vote-counted": {
    scenario: faults("elections"),
    by: ["one vote a term", "terms never go back", "election safety"],
  },
  "raft/votes-carried-over": { scenario: faults("elections"), by: ["one vote a term", "election safety"] },
  "raft/stands-in-its-old-term": { scenario: history("raft/reboots"), by: ["availability"] },
  "raft/leads-by-pre-votes": { scenario: faults("pre-votes"), by: ["election safety"] },
  "raft/quorum-off-by-one": { scenario: faults("flapping"), by: wrongLeader },
  "raft/no-up-to-date-check": { scenario: faults("flapping"), by: ["leader completeness"] },
  "raft/longer-log-wins": { scenario: faults("flapping"), by: ["leader completeness"] },
  "raft/equal-log-denied": { scenario: history("raft/first-election"), by: ["availability"] },
  "raft/timeout-not-random": { scenario: history("raft/first-election"), by: ["availability"] },
  "raft/denial-resets-timer": { scenario: history("raft/hasty-candidate"), by: ["availability"] },
  "raft/candidate-stands-on": { scenario: history("raft/two-candidates"), by: ["who takes entries follows"] },
  "raft/higher-term-in-reply-ignored": { scenario: history("raft/stubborn-term"), by: ["converged"] },
  "raft/leader-drops-uncommitted": { scenario: faults("flapping"), by: ["leader completeness"] },
  "raft/old-leader-obeyed": { scenario: history("raft/held-entries"), by: ["commit index never goes back"] },
  "raft/no-previous-term-check": { scenario: faults("flapping"), by: ["log matching"] },
  "raft/cuts-on-any-append": { scenario: faults("flapping"), by: ["commit index never goes back"] },
  "raft/conflict-not-cut": { scenario: faults("disks"), by: ["log matching"] },
  "raft/acknowledges-its-own-end": {
    scenario: faults("flapping"),
    by: ["commit index never goes back", "leader completeness"],
  },
  "raft/refusal-counted-as-match": { scenario: faults("lossy"), by: ["leader completeness"] },
  "raft/old-acknowledgement-counted": { scenario: history("raft/held-acknowledgements"), by: ["leader completeness"] },
  "raft/refusals-ignored": { scenario: history("raft/lagging"), by: ["converged"] },
  "raft/commits-what-was-sent": { scenario: faults("disks"), by: ["leader completeness"] },
  "raft/commits-beyond-match": { scenario: faults("flapping"), by: ["state machine safety"] },
  "raft/commit-index-as-told": { scenario: faults("flapping"), by: ["commit index never goes back"] },
  "raft/commit-old-term": { scenario: "scenarios/raft/figure-8.yaml", by: ["leader completeness"] },
  "raft/vote-not-persisted": { scenario: faults("elections"), by: ["one vote a term", "election safety"] },
  "raft/term-not-persisted": { scenario: faults("disks"), by: ["terms never go back"] },
  "raft/log-not-persisted": { scenario: faults("disks"), by: ["leader completeness"] },
  "raft/reply-before-persist": { scenario: faults("disks"), by: ["leader completeness", "terms never go back"] },
  "raft/stands-before-persist": { scenario: history("raft/forgotten-candidacy"), by: ["election safety"] },
  "raft/sends-before-persist": { scenario: history("raft/slow-leader-disk"), by: ["leader completeness"] },
  "raft/applied-index-without-machine": { scenario: history("raft/reboots"), by: ["converged"] },
  "raft/sync-error-ignored": {
    scenario: faults("sync-errors"),
    by: ["leader completeness", "nothing acknowledged is lost"],
  },
  "raft/damaged-disk-discarded": { scenario: history("raft/damage"), by: ["terms never go back"] },
  "raft/local-reads": { scenario: faults("clients"), by: ["linearizable"] },
  "raft/follower-reads": { scenario: faults("clients"), by: ["linearizable"] },
  "raft/reads-before-no-op": { scenario: faults("reads"), by: ["linearizable"] },
  "raft/unconfirmed-reads": { scenario: faults("clients"), by: ["linearizable"] },
  "raft/read-joins-earlier-round": { scenario: history("raft/held-rounds"), by: ["linearizable"] },
  "raft/no-session-dedup": { scenario: faults("retries"), by: ["linearizable"] },
  "raft/latest-sequence-only": { scenario: faults("clients"), by: ["linearizable"] },
  "raft/repeated-is-ok": { scenario: history("raft/retries-after-election"), by: ["linearizable"] },
  "raft/answers-by-index-alone": { scenario: faults("deaf-and-deposed"), by: ["nothing acknowledged is lost"] },
  "raft/fails-what-may-commit": { scenario: faults("deaf-and-deposed"), by: ["linearizable"] },
  "raft/lease-too-long": { scenario: history("raft/lease-isolated"), by: ["linearizable"] },
  "raft/lease-kept-on-transfer": { scenario: history("raft/lease-transferred"), by: ["linearizable"] },
  "raft/follower-read-before-apply": { scenario: history("raft/lossy-window"), by: ["linearizable"] },
  "raft/window-never-reopens": { scenario: history("raft/lossy-window"), by: ["converged"] },
  "raft/expired-session-forgotten": { scenario: history("raft/retries-after-expiry"), by: ["linearizable"] },
  "raft/stale-snapshot-installed": {
    scenario: "scenarios/raft/stale-snapshot.yaml",
    by: ["commit index never goes back"],
  },
  "raft/snapshot-discards-log": {
    scenario: history("raft/snapshot-behind-tail"),
    by: ["compacted entries are in a snapshot"],
  },
  "raft/snapshot-without-term": { scenario: history("raft/slow-snapshots"), by: ["state machine safety"] },
  "raft/snapshot-without-configuration": {
    scenario: "scenarios/raft/learner.yaml",
    by: ["the latest configuration is used"],
  },
  "raft/snapshot-without-sessions": { scenario: history("raft/retries-after-restart"), by: ["linearizable"] },
  "raft/compacts-unapplied-entries": {
    scenario: history("raft/slow-snapshots"),
    by: ["compacted entries are in a snapshot"],
  },
  "raft/snapshot-never-sent": { scenario: history("raft/slow-snapshots"), by: ["log matching"] },
  "raft/snapshot-chunks-mixed": { scenario: history("raft/slow-snapshots"), by: ["converged"] },
  "raft/change-before-no-op": { scenario: "scenarios/raft/membership-bug-2015.yaml", by: ["leader completeness"] },
  "raft/overlapping-changes": { scenario: history("raft/joint-without-new"), by: ["one membership change at a time"] },
  "raft/joint-union-majority": { scenario: history("raft/joint-without-old"), by: ["leader completeness"] },
  "raft/joint-commits-with-new": { scenario: history("raft/joint-without-old"), by: ["leader completeness"] },
  "raft/joint-commits-with-old": { scenario: history("raft/joint-without-new"), by: ["decisions have a quorum"] },
  "raft/truncated-configuration-kept": {
    scenario: history("raft/joint-without-old"),
    by: ["the latest configuration is used"],
  },
  "raft/wiped-node-readded": { scenario: history("raft/wiped-and-readded"), by: ["leader completeness"] },
  "raft/checks-old-quorum-only": { scenario: history("raft/voter-down"), by: ["availability"] },
  "raft/learners-counted": { scenario: history("raft/joint-without-old"), by: ["decisions have a quorum"] },
  "raft/learner-refuses-to-vote": { scenario: history("raft/promotion-missed"), by: ["progress"] },
  "raft/removed-leader-counts-itself": { scenario: history("raft/joint-without-new"), by: ["decisions have a quorum"] },
  "raft/removed-leader-quits-early": { scenario: history("raft/leader-leaves-two"), by: ["progress"] },
  "raft/removed-node-disrupts": { scenario: history("raft/removed-unaware"), by: ["leader.changes"] },
  "dns-plans/old-plan-applied": { scenario: history("dns-plans/slow-worker"), by: ["plans never go back"] },
  "dns-plans/deletes-plan-in-force": { scenario: history("dns-plans/slow-worker"), by: ["the record is never empty"] },
  "lww-register/keeps-older": { scenario: partition, by: ["stamps never go back"] },
  "lww-register/last-heard-wins": { scenario: partition, by: ["stamps never go back"] },
  "lww-register/ties-not-broken": { scenario: history("lww-register/stopped-clocks"), by: ["converged"] },
  "lww-register/gossips-only-news": { scenario: partition, by: ["converged"] },
  "lww-register/sent-is-known": { scenario: partition, by: ["converged"] },
  "lww-register/gap-not-noticed": { scenario: history("lww-register/forgetful"), by: ["converged"] },
  "lww-register/tells-one-peer-only": { scenario: partition, by: ["converged"] },
  "lww-register/stamps-on-receipt": { scenario: partition, by: ["converged"] },
  "lww-register/reply-before-persist": {
    scenario: "test/protocols/lww-register/faults/disks.yaml",
    by: ["nothing acknowledged is lost"],
  },
  "lww-register/registers-not-persisted": {
    scenario: history("lww-register/power-cut"),
    by: ["nothing acknowledged is lost"],
  },
  "counter/starts-from-nothing": {
    scenario: "scenarios/counter/copies-first.yaml",
    by: ["nothing counted is forgotten"],
  },
  "counter/cannot-roll-back": { scenario: history("counter/rollback"), by: ["nothing counted is forgotten"] },
  "counter/deaf-to-the-old": { scenario: history("counter/half-upgraded"), by: ["converged"] },
  "counter/counts-again": { scenario: history("counter/lost-answers"), by: ["linearizable"] },
  "two-phase-commit/aborts-in-doubt": { scenario: history("two-phase-commit/late-decisions"), by: ["atomicity"] },
  "two-phase-commit/one-vote-is-enough": { scenario: history("two-phase-commit/late-decisions"), by: ["atomicity"] },
  "abd/reads-store-nothing": { scenario: history("abd/slow-writes"), by: ["linearizable"] },
  "abd/half-is-enough": { scenario: history("abd/slow-writes"), by: ["linearizable"] },
  "abd/last-offer-wins": { scenario: history("abd/slow-writes"), by: ["linearizable"] },
  "abd/nothing-saved": { scenario: "scenarios/abd/quorums.yaml", by: ["linearizable"] },
  ...quorumStoreHunts,
  ...crdtHunts,
  ...chainHunts,
  ...gossipHunts,
  ...workQueueHunts,
  ...kafkaHunts,
  ...outboxHunts,
  ...primaryBackupHunts,
  ...replicaSetHunts,
  ...causalStoreHunts,
  ...hotStuffHunts,
  ...workflowHunts,
  ...multiPaxosHunts,
  ...epaxosHunts,
  ...viewstampedHunts,
  ...shardedTransactionsHunts,
};

/** One of each family, for families.test.ts. */
export const coreMutants: readonly string[] = [
  "raft/no-up-to-date-check",
  "multi-paxos/promise-not-persisted",
  "epaxos/single-ballot",
  "viewstamped/one-backup-is-enough",
  "hotstuff/lock-ignored",
  "abd/reads-store-nothing",
  "chain/head-answers",
  "primary-backup/promotes-asynchronous-standby",
  "replica-set/follows-deposed-primary",
  "lww-register/last-heard-wins",
  "quorum-store/one-acknowledgement-short",
  "quorum-store-siblings/everything-was-seen",
  "causal-store/read-dependencies-omitted",
  "crdt-or-set/causes-ignored",
  "gossip-swim/old-suspicion-counts",
  "two-phase-commit/aborts-in-doubt",
  "sharded-transactions/participant-aborts-alone",
  "kafka/truncates-to-high-watermark",
  "work-queue/old-token-settles",
  "outbox/writes-to-both",
  "workflow/old-attempt-accepted",
];

/** The seed to try first, where seed 1 misses the mutant. This only saves time: the other seeds are tried after it. */
const likelySeeds: { readonly [mutant: string]: number } = {
  "raft/votes-carried-over": 2,
  "raft/longer-log-wins": 2,
  "raft/acknowledges-its-own-end": 2,
  "raft/refusal-counted-as-match": 2,
  "raft/commits-beyond-match": 2,
  "raft/snapshot-without-sessions": 2,
  "raft/snapshot-chunks-mixed": 2,
  "abd/nothing-saved": 2,
  "quorum-store/ties-not-broken": 2,
  "quorum-store/answers-before-repair": 2,
  "quorum-store/takes-its-place-at-once": 2,
  "quorum-store/stamped-by-clocks-alone": 2,
  "quorum-store/asked-again-written-again": 2,
  "quorum-store-siblings/dots-told-before-saved": 3,
  "crdt-lww-register/ties-not-broken": 2,
  "crdt-or-set/removes-the-unseen": 2,
  "gossip-rumours/ties-not-broken": 2,
  "kafka/one-epoch-for-all-transactions": 2,
  "workflow/buffer-reloaded-out-of-order": 3,
  "multi-paxos/reads-before-recovery": 4,
  "multi-paxos/retry-applied-twice": 4,
  "sharded-transactions/no-rollback-record": 3,
};

/** The first seed with which one of the mutant's checks fails. A `lean` run computes only its verdict, as in a hunt. */
export function seedThatCatches(mutant: string, options: { readonly lean: boolean }): number | undefined {
  const { scenario, by } = hunts[mutant]!;
  const seeds = Array.from({ length: seedsOf(scenario) }, (_, index) => index + 1);
  const inOrder = [...new Set([likelySeeds[mutant] ?? 1, ...seeds])];
  return inOrder.find((seed) =>
    isCaught(scenario, { seed, mutant }, by, { purpose: options.lean ? "search" : "report" }),
  );
}
