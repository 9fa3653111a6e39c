/** Where each mutant of sharded transactions is caught, and by what. */
const races = "test/protocols/sharded-transactions/races.yaml";
const snapshots = {
  scenario: "test/protocols/sharded-transactions/snapshots.yaml",
  by: ["strongSessionSnapshotIsolation"],
};
const crashes = "scenarios/sharded-transactions/coordinator-crash.yaml";
const history = (name: string): string => `test/protocols/mutant-histories/sharded-transactions/${name}.yaml`;

export const shardedTransactionsHunts = {
  "sharded-transactions/no-vote-ignored": { scenario: races, by: ["strictSerializable"] },
  "sharded-transactions/acknowledges-before-decision": { scenario: races, by: ["strictSerializable"] },
  "sharded-transactions/participant-aborts-alone": { scenario: crashes, by: ["atomic commit"] },
  "sharded-transactions/locks-never-expire": { scenario: crashes, by: ["no locks remain"] },
  "sharded-transactions/commits-at-start-timestamp": snapshots,
  "sharded-transactions/no-read-locks": { scenario: races, by: ["strictSerializable"] },
  "sharded-transactions/no-write-conflict-check": snapshots,
  "sharded-transactions/reads-ignore-locks": snapshots,
  "sharded-transactions/no-rollback-record": { scenario: races, by: ["atomic commit"] },
  "sharded-transactions/retry-applied-twice": { scenario: races, by: ["an operation commits once"] },
  "sharded-transactions/no-commit-wait": { scenario: history("fast-and-slow-clock"), by: ["strictSerializable"] },
  "sharded-transactions/reads-at-earliest": { scenario: history("fast-and-slow-clock"), by: ["strictSerializable"] },
  "sharded-transactions/uncertain-intent-ignored": {
    scenario: history("slow-phase-two"),
    by: ["txn.staleReads.count"],
  },
  "sharded-transactions/uncertain-value-under-intent": {
    scenario: history("slow-phase-two"),
    by: ["txn.staleReads.count"],
  },
  "sharded-transactions/reads-not-recorded": { scenario: history("write-under-snapshot"), by: ["serializable"] },
};
