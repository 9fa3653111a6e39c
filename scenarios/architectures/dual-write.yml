version: 2
name: A crash between a database write and its event loses the event
description: >-
  The API writes to the database and then to a topic. A crash between the two loses the event.
protocol: ./dual-write.ts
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
question:
  asks: My API writes to the database and then to Kafka. Can the search index miss a change?
  answer: >-
    {search.missing.count? Yes. The API crashed between the two writes|Not in this run}, and {search.missing.count
    change|changes} never reached the index.
