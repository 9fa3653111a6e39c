version: 2
name: Retries multiply over three hops
description: >-
  Three services each make three attempts, so one request reaches a failing store 27 times.
protocol: ./retry-storm.ts
roles: { store: 1 }
options:
  gateway: { attempts: 3, backoff: 10ms, timeout: 1s }
  pricing: { attempts: 3, backoff: 10ms, timeout: 300ms }
  catalog: { attempts: 3, backoff: 10ms, timeout: 50ms }
duration: 8s
workload: { rate: 20/s, from: 1s, until: 6s, timeout: 5s }
faults:
  - { at: 2s, for: 3s, crash: store-1 }
expect:
  invariants: true
  calls.timeouts.count: "< 150" # About 60 requests arrive while the store is down.
question:
  asks: Each of my services retries three times. How much load reaches the last one in an outage?
  answer: >-
    The gateway received {handlers.inputs(gateway).count request|requests}, and the catalog
    {handlers.inputs(catalog).count}.
