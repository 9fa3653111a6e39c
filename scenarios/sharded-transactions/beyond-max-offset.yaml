version: 2
name: A clock beyond the maximum offset makes CockroachDB return a stale read
description: >-
  A write is acknowledged, and then read through two coordinators whose clocks are behind. The first is 300 ms behind, so
  it finds the write in its 500 ms uncertainty interval and reads again at a later timestamp. The second is 800 ms behind,
  takes the write to be in the future, and misses it. The history is still serializable.
protocol: sharded-transactions
options: { clocks: uncertainty-interval, maxOffset: 500ms, shard: { instances: 2 } }
roles: { coordinator: 3, storage: 3 }
duration: 3s
network: { latency: 1ms }
workload:
  clients: 3
  script:
    - { at: 1500ms, client: c1, to: coordinator-1, txn: [append k1] }
    - { at: 1600ms, client: c2, to: coordinator-2, txn: [r k1] }
    - { at: 1700ms, client: c3, to: coordinator-3, txn: [r k1] }
faults:
  - { at: 1s, skew: { nodes: coordinator-2, by: -300ms } }
  - { at: 1s, skew: { nodes: coordinator-3, by: -800ms } }
expect:
  serializable: true
  strictSerializable: false
  txn.uncertain.count: "== 1"
  txn.staleReads.count: "== 1"
