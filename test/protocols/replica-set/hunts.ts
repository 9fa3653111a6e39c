/** For each mutant of replica-set: a scenario that exposes it, and the check that must catch it. */
const history = (name: string): string => `test/protocols/mutant-histories/replica-set/${name}.yaml`;
const lostEntry = ["committed entries survive elections"];

export const replicaSetHunts = {
  "replica-set/votes-by-timestamp": { scenario: history("diverged"), by: lostEntry },
  "replica-set/follows-deposed-primary": { scenario: history("late-oplog"), by: lostEntry },
  "replica-set/commit-point-on-wrong-branch": {
    scenario: history("wrong-branch"),
    by: ["members commit the same entries"],
  },
  "replica-set/dirty-majority-reads": { scenario: history("diverged"), by: ["monotonicReads"] },
  "replica-set/unconfirmed-linearizable-reads": { scenario: history("late-oplog"), by: ["linearizable"] },
  "replica-set/reads-keep-operation-time": { scenario: history("lagging-secondary"), by: ["monotonicReads"] },
  "replica-set/wall-clock-timestamps": { scenario: history("wrong-branch"), by: ["cluster time increases"] },
  "replica-set/retry-applied-twice": { scenario: history("diverged"), by: ["each write is applied once"] },
};
