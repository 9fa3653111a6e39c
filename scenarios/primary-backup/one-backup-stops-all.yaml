version: 2
name: Synchronous replication blocks writes while one backup is down
description: >-
  With synchronous replication, the primary acknowledges a write only when every backup has stored it. One of two
  backups is down for 5 seconds, and no write completes until it returns. Majority replication also loses no
  acknowledged write in a failover, and keeps working with one database down.
protocol: primary-backup
options: { replication: synchronous }
roles: { controller: 3, database: 3 }
duration: 14s
network: { latency: 1ms..3ms }
workload: { clients: 10, rate: 200/s, keys: { count: 1 }, operations: { add: 100 }, from: 500ms, until: 12s }
faults:
  - { at: 4s, for: 5s, crash: database-3 }
question:
  asks: Why do my writes stop when a backup is down?
  answer: Synchronous replication waits for every backup, so no write completed for {unavailable.longest}.
  change: { options.replication: majority }
  changed: >-
    One of the two backups is enough. The longest wait for a successful write was {unavailable.longest}.
experiment:
  repeat: 5
  vary: { options.replication: [synchronous, asynchronous, semi-synchronous, majority] }
  measure: [unavailable.longest, latency.p50]
expect:
  invariants: true
  writes.lost: "== 0"
  unavailable.longest: "> 4s"
