version: 2
name: An outbox with one publisher keeps events in order
description: >-
  The API only writes the outbox row, and the sweeper publishes the rows in order.
protocol: ./overtaken-outbox-fixed.ts
roles: { db: 1, events-controller: 1, view: 1 }
options:
  events: { sessionTimeout: 6s, heartbeatInterval: 1s, requestTimeout: 2s, brokerSessionTimeout: 3s,
    minInsyncReplicas: 2, flushMessages: 1, groupInitialRebalanceDelay: 0s, fetchMaxWait: 1s }
duration: 24s
workload: { rate: 10/s, keys: 1, from: 2500ms, until: 5s }
faults:
  - { when: db/call.written, nth: 2, after: 0s, for: 50ms, crash: api-1 }
expect: { invariants: true }
