version: 2
name: MySQL semi-synchronous replication times out, and a failover loses writes
description: >-
  The primary loses its link to both backups. Writes block for the semi-sync timeout (rpl_semi_sync_source_timeout, here
  2 s), and then the primary falls back to asynchronous replication without telling its clients. It crashes 2 seconds
  later, and every write acknowledged since the fallback is lost.
protocol: primary-backup
options: { replication: semi-synchronous, semiSyncTimeout: 2s }
roles: { controller: 3, database: 3 }
duration: 12s
network: { latency: 1ms..3ms }
workload: { clients: 4, rate: 100/s, keys: { count: 1 }, operations: { add: 100 }, until: 9s }
faults:
  - { name: replication failure, at: 2s, for: 6s, block: { from: database-1, to: [database-2, database-3] } }
  - { at: 6s, for: 3s, crash: database-1 }
expect:
  invariants: true
  replication.fallbacks.count: "== 1"
  writes.lost: "> 100"
