version: 2
name: A transaction across shards takes twice as long
description: >-
  Half of the transactions stay on one shard, where one Raft entry commits them. The others need two-phase commit: one
  round of entries to prepare and another to decide, before the client gets its response. The experiment
  `experiments/cross-shard-cost` varies the share and the isolation level.
protocol: sharded-transactions
roles: { coordinator: 1, storage: 3 }
seed: 1
duration: 3s
network: { latency: 2ms }
disk: { sync: 1ms }
workload:
  clients: 4
  rate: 50/s
  keys: { count: 300 }
  operations: { txn: 100 }
  txn: { length: 2, reads: 0% }
  crossShard: 50%
  from: 1s
  until: 2500ms
expect:
  invariants: true
  strictSerializable: true
  txn.singleShard.p50: "<= 11ms"     # two round trips of 4 ms, and two syncs
  txn.crossShard.p50: ">= 19ms"
