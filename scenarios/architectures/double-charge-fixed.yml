version: 2
name: An idempotency key keeps a redelivered job from charging twice
description: >-
  The ledger records an idempotency key together with each charge.
protocol: ./double-charge-fixed.ts
roles: { orders-controller: 1, ledger: 1 }
options:
  jobs: { backoff: 100ms, limit: 8, wait: 1s, workers: 4 }
duration: 18s
workload: { rate: 10/s, keys: 4, from: 1s, until: 5s }
faults:
  - { when: ledger/call.written, after: 0s, for: 1s, crash: billing-1 }
expect: { invariants: true }
