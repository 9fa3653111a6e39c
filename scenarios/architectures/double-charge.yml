version: 2
name: A redelivered job charges an order twice
description: >-
  A worker charges an order and crashes before its acknowledgement, so the order is charged again.
protocol: ./double-charge.ts
roles: { orders-controller: 1, ledger: 1 }
options:
  jobs: { backoff: 100ms, limit: 8, wait: 1s, workers: 4 }
duration: 18s
workload: { rate: 10/s, keys: 4, from: 1s, until: 5s }
faults:
  - { when: ledger/call.written, after: 0s, for: 1s, crash: billing-1 }
expect: { invariants: true }
question:
  asks: What happens if a worker crashes after the charge, but before it acknowledges the job?
  answer: >-
    The queue redelivers the job. {ledger.repeated.count order was|orders were} charged again.
