version: 2
name: A replicated counter keeps the updates of both sides
description: >-
  Each replica counts its own increments and decrements. In a partition both sides accept updates, and reads miss those
  of the other side. Merging takes the maximum of each count, so every update counts once.
protocol: crdt-pn-counter
nodes: 3
duration: 3600ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1100ms, client: c1, to: n1, increment: k1, value: 2 }
    - { at: 1400ms, client: c2, to: n2, increment: k1, value: 3 }
    - { at: 1800ms, client: c1, to: n1, read: k1, returns: 2 }
    - { at: 3s, client: c1, to: n1, read: k1, returns: 5 }
faults:
  - { at: 1s, for: 1200ms, partition: [[n1, c1], rest] }
expect:
  invariants: true
  linearizable: false
  writes.lost: "== 0"
  converged: { within: 500ms }
