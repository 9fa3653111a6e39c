version: 2
name: A relay publishes the database's changes, so a crash loses no event
description: >-
  A relay publishes the database's committed changes, as an outbox does.
protocol: ./dual-write-fixed.ts
roles: { db-controller: 1, events-controller: 1, search: 1 }
options:
  db: { heartbeat: 250ms, deadAfter: 750ms }
  events: { sessionTimeout: 6s, heartbeatInterval: 1s, requestTimeout: 2s, brokerSessionTimeout: 3s,
    minInsyncReplicas: 2, flushMessages: 1, groupInitialRebalanceDelay: 0s, fetchMaxWait: 1s }
duration: 25s
workload: { rate: 20/s, keys: 20, from: 1s, until: 5s }
faults:
  - { when: db/call.written, after: 0s, for: 1s, crash: api-1 }
expect: { invariants: true }
