version: 2
name: Conditional writes keep a retry queue from overwriting newer values
description: >-
  Each write carries the change's version, and the store rejects older ones.
protocol: ./retry-queue-fixed.ts
roles: { db-controller: 1, search: 1 }
options:
  indexer: { timeout: 300ms }
  retries: { backoff: 500ms, limit: 6, wait: 1s, workers: 4 }
duration: 22s
workload: { rate: 10/s, keys: 4, from: 1s, until: 5s }
faults:
  - { at: 3s, for: 2s, crash: search-1 }
expect: { invariants: true }
