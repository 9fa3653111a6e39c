version: 2
name: CockroachDB shows a later write without an earlier one
description: >-
  All clocks are within the maximum offset. One client writes k1 through a coordinator whose clock is right. After that
  is acknowledged, another writes k2 through one whose clock is behind, so the second write gets the earlier timestamp.
  A slow read that overlaps both sees k2 but not k1. The history is serializable and no read is stale, but it is not
  strictly serializable. Jepsen calls this causal reverse.
protocol: sharded-transactions
options: { clocks: uncertainty-interval, maxOffset: 500ms, shard: { instances: 2, replicas: 1 } }
roles: { coordinator: 3, storage: 3 }
duration: 3s
network: { latency: 1ms, links: [{ from: coordinator-3, to: storage-2, latency: 150ms }] }
workload:
  clients: 3
  retry: false
  script:
    - { at: 1s, client: c3, to: coordinator-3, txn: [r k1, r k2] }
    - { at: 1020ms, client: c1, to: coordinator-1, txn: [append k1] }
    - { at: 1060ms, client: c2, to: coordinator-2, txn: [append k2] }
    - { at: 2s, client: c1, to: coordinator-1, txn: [r k1, r k2] }
faults:
  - { at: 500ms, skew: { nodes: coordinator-2, by: -200ms } }
expect:
  serializable: true
  strictSerializable: false
  txn.staleReads.count: "== 0"
