version: 2
name: Asynchronous replication loses a write in a failover
description: >-
  The partitioned primary acknowledges a write that no backup has. The controllers promote a backup. When the old
  primary rejoins, it rolls the write back. With majority replication it would not have acknowledged it.
protocol: primary-backup-kv
options: { replication: asynchronous }
roles: { controller: 3, database: 3 }
duration: 4800ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: database-1, write: k1, value: 1 }
    - { at: 1320ms, client: c1, to: database-1, write: k1, value: 2 }
    - { at: 4200ms, client: c2, to: database-2, read: k1, returns: 1 }
faults:
  - { at: 1300ms, for: 1700ms, partition: [[database-1, c1], rest] }
expect:
  invariants: true
  linearizable: false
  writes.lost: "== 1"
  converged: { within: 500ms }
