version: 2
name: An outbox publishes an event although the consumer was down
description: >-
  n1 commits a row and its event in one transaction while the consumer n2 is down. The relay publishes the event again
  until it is acknowledged. The consumer applies it once, and its inbox discards the duplicates.
protocol: outbox
nodes: 2
duration: 3000ms
network: { latency: 15ms..20ms }
workload:
  clients: 2
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1100ms, client: c1, to: n1, write: k1, value: 1 }
    - { at: 1400ms, client: c1, to: n1, read: k1, returns: 1 }
faults:
  - { at: 1s, for: 800ms, crash: n2 }
expect:
  invariants: true
  linearizable: true
  converged: { within: 500ms }
