version: 2
name: A job asks the payment provider before it cancels an order
description: >-
  The provider either voids the payment or reports the charge, so a lost webhook does no harm.
protocol: ./expired-order-fixed.ts
roles: { db: 1, intents: 1 }
duration: 10s
workload: { rate: 10/s, from: 1s, until: 4s }
faults:
  - { when: intents/call.written, after: 0s, for: 500ms, crash: hooks-1 }
expect: { invariants: true }
