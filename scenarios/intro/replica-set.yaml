version: 2
name: A replica set rolls back a write with w=1
description: >-
  With w=1 the partitioned primary acknowledges a write alone. The secondaries elect a new primary, which accepts
  another write. When the old one rejoins, it rolls its write back. With w=majority it would not have acknowledged it.
protocol: replica-set
nodes: 3
options: { w: "1", electionTimeout: 1s, heartbeatInterval: 200ms }
duration: 6800ms
network: { latency: 2ms..4ms }
workload:
  clients: 3
  script:
    - { at: 2100ms, client: c1, write: k1, value: 1 }
    - { at: 4500ms, client: c2, write: k2, value: 2 }
    - { at: 6200ms, client: c2, read: k1, returns: null }
faults:
  - { at: 2s, for: 3s, partition: [[n1, c1], rest] }
expect:
  invariants: true
  linearizable: false
  writes.lost: "== 1"
  converged: { within: 500ms }
