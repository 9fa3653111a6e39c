/** For each mutant of primary-backup: a scenario that exposes it, and the check that must catch it. */
const history = (name: string): string => `test/protocols/mutant-histories/primary-backup/${name}.yaml`;
const lostWrite = ["failover keeps acknowledged writes"];

export const primaryBackupHunts = {
  "primary-backup/promotes-anybody": { scenario: history("failovers"), by: lostWrite },
  "primary-backup/longest-log-wins": { scenario: history("failovers"), by: lostWrite },
  "primary-backup/one-backup-short": { scenario: history("failovers"), by: lostWrite },
  "primary-backup/commit-old-epoch": { scenario: history("figure-8"), by: lostWrite },
  "primary-backup/reads-uncommitted": { scenario: history("dirty-read"), by: ["no dirty reads"] },
  "primary-backup/promotes-asynchronous-standby": { scenario: history("standby-and-primary-crash"), by: lostWrite },
  "primary-backup/promotes-standby-too-early": { scenario: history("standby-not-caught-up"), by: lostWrite },
  "primary-backup/previous-not-compared": { scenario: history("failovers"), by: ["converged"] },
  "primary-backup/lease-too-long": { scenario: history("reads-at-the-old-one"), by: ["linearizable"] },
  "primary-backup/old-primary-obeyed": { scenario: history("late-writes"), by: ["converged"] },
  "primary-backup-kv/position-dropped-after-read": { scenario: history("lagging-replicas"), by: ["readYourWrites"] },
  "primary-backup-kv/reads-keep-position": { scenario: history("lagging-replicas"), by: ["monotonicReads"] },
  "primary-backup-kv/waits-for-receipt": { scenario: history("lagging-replicas"), by: ["readYourWrites"] },
  "primary-backup-kv/applies-out-of-order": { scenario: history("lagging-replicas"), by: ["monotonicReads"] },
};
