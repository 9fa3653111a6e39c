version: 2
name: A job cancels an order that was charged
description: >-
  The payment provider's webhook is lost, so the job that expires unpaid orders cancels a charged one.
protocol: ./expired-order.ts
roles: { db: 1, intents: 1 }
duration: 10s
workload: { rate: 10/s, from: 1s, until: 4s }
faults:
  - { when: intents/call.written, after: 0s, for: 500ms, crash: hooks-1 }
expect: { invariants: true }
question:
  asks: What happens to a charged order if its webhook is lost?
  answer: >-
    The provider's call timed out {calls.timeouts(provider/hooks).count time|times}. Such an order stays pending until
    the job cancels it, although the customer has paid.
