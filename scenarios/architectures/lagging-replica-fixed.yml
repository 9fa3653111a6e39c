version: 2
name: A consumer compares versions, and waits for a lagging replica
description: >-
  The consumer compares the row's version with the event's, and retries if it is behind.
protocol: ./lagging-replica-fixed.ts
roles: { db-controller: 1, search: 1 }
options:
  db: { readFrom: backups, applyLag: 200ms }
duration: 11s
workload: { rate: 10/s, keys: 4, from: 1s, until: 4s }
expect: { invariants: true }
