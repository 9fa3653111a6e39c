version: 2
name: An outbox's fast path overtakes its sweeper
description: >-
  The API crashes before it publishes an event, and publishes the next one before the sweeper finds the first.
protocol: ./overtaken-outbox.ts
roles: { db: 1, events-controller: 1, view: 1 }
options:
  events: { sessionTimeout: 6s, heartbeatInterval: 1s, requestTimeout: 2s, brokerSessionTimeout: 3s,
    minInsyncReplicas: 2, flushMessages: 1, groupInitialRebalanceDelay: 0s, fetchMaxWait: 1s }
duration: 24s
workload: { rate: 10/s, keys: 1, from: 2500ms, until: 5s }
faults:
  - { when: db/call.written, nth: 2, after: 0s, for: 50ms, crash: api-1 }
expect: { invariants: true }
question:
  asks: Does an outbox keep events in order if the API also publishes them directly?
  answer: >-
    No. The consumer received {handlers.inputs(consumer).count event|events}, and the one that waited for the sweeper
    came after its successor.
