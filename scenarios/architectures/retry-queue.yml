version: 2
name: A retry queue writes old values over new ones
description: >-
  A write that failed is retried from a queue, and overwrites a newer value.
protocol: ./retry-queue.ts
roles: { db-controller: 1, search: 1 }
options:
  indexer: { timeout: 300ms }
  retries: { backoff: 500ms, limit: 6, wait: 1s, workers: 4 }
duration: 22s
workload: { rate: 10/s, keys: 4, from: 1s, until: 5s }
faults:
  - { at: 3s, for: 2s, crash: search-1 }
expect: { invariants: true }
question:
  asks: Is it safe to move failed writes to a retry queue?
  answer: >-
    {search.late.count? Not without versions|It did no harm in this run}: {search.late.count retried write|retried
    writes} put an old value over a newer one.
