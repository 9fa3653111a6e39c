version: 2
name: Snapshot isolation allows write skew
description: >-
  Two doctors are on call, k1 and k2, on different shards. Each checks that both are on call, and then signs off. Under
  snapshot isolation both read the same snapshot and write different keys, so both commit, which no serial order allows.
  With `--set options.isolation=serializable`, read locks make one of them restart and see the other's write.
protocol: sharded-transactions
options: { isolation: snapshot, shard: { instances: 2 } }
roles: { coordinator: 2, storage: 3 }
seed: 1
duration: 1500ms
network: { latency: 2ms }
workload:
  clients: 2
  script:
    - { at: 800ms, client: c1, to: coordinator-1, txn: [w k1, w k2] }
    - { at: 1s, client: c1, to: coordinator-1, txn: [r k1, r k2, w k1] }
    - { at: 1s, client: c2, to: coordinator-2, txn: [r k1, r k2, w k2] }
    - { at: 1300ms, client: c1, to: coordinator-1, txn: [r k1, r k2] }
expect:
  invariants: true
  snapshotIsolation: true
  serializable: false
