version: 2
name: Serializable transactions under random faults
description: >-
  Transactions on a few keys contend across two shards while each seed generates different partitions, crashes and
  pauses. The lock timeout is short, so recovery races with coordinators that are merely slow. The history must be
  strictly serializable, and no lock may remain at the end.
protocol: sharded-transactions
options: { lockTimeout: 100ms, shard: { instances: 2 } }
roles: { coordinator: 2, storage: 3 }
seed: 1
duration: 7s
network: { latency: uniform(1ms 5ms), loss: 1% }
workload: { clients: 4, rate: 30/s, keys: { count: 8 }, operations: { txn: 100 }, from: 400ms, until: 4s }
faults:
  - { at: 500ms, for: 3s, random: {} }
expect:
  invariants: true
  strictSerializable: true
  converged: { within: 3s }
