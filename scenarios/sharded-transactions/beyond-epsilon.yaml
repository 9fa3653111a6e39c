version: 2
name: A clock beyond TrueTime's bound makes Spanner return a stale read
description: >-
  The second coordinator's clock is 200 ms behind, although the system assumes that no clock is off by more than 4 ms.
  A write is acknowledged, and a read that starts afterwards takes its snapshot from before it. The history is still
  serializable. With an ε of 200 ms the write waits long enough.
protocol: sharded-transactions
options: { clocks: commit-wait, epsilon: 4ms, shard: { instances: 2 } }
roles: { coordinator: 2, storage: 3 }
duration: 3s
network: { latency: 1ms }
workload:
  clients: 2
  script:
    - { at: 1s, client: c1, to: coordinator-1, txn: [append k1] }
    - { at: 1100ms, client: c2, to: coordinator-2, txn: [r k1] }
    - { at: 2s, client: c2, to: coordinator-2, txn: [r k1] }
faults:
  - { at: 500ms, skew: { nodes: coordinator-2, by: -200ms } }
expect:
  serializable: true
  strictSerializable: false
  txn.staleReads.count: "== 1"
