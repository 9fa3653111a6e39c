version: 2
name: A retry budget keeps retries from multiplying over three hops
description: >-
  A retry budget of 10% limits each hop to about 1.1 times its load.
protocol: ./retry-storm.ts
roles: { store: 1 }
options:
  gateway: { attempts: 3, backoff: 10ms, timeout: 1s, budget: 10% }
  pricing: { attempts: 3, backoff: 10ms, timeout: 300ms, budget: 10% }
  catalog: { attempts: 3, backoff: 10ms, timeout: 50ms, budget: 10% }
duration: 8s
workload: { rate: 20/s, from: 1s, until: 6s, timeout: 5s }
faults:
  - { at: 2s, for: 3s, crash: store-1 }
expect:
  invariants: true
  calls.timeouts.count: "< 150" # About 60 requests arrive while the store is down.
