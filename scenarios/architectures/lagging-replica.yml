version: 2
name: A consumer reads the changed row from a lagging replica
description: >-
  A consumer reads the changed row from a replica that does not have the change yet.
protocol: ./lagging-replica.ts
roles: { db-controller: 1, search: 1 }
options:
  db: { readFrom: backups, applyLag: 200ms }
duration: 11s
workload: { rate: 10/s, keys: 4, from: 1s, until: 4s }
expect: { invariants: true }
question:
  asks: My consumer reads the changed row from a replica. Can it index the old value?
  answer: >-
    It can whenever the event arrives before the replica has the row. The replicas were up to {db.replication.lag.max}
    behind.
