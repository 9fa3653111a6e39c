version: 2
name: What crossing shards costs
description: >-
  Transactions write two keys, with little contention. Under two-phase locking, one that stays on a shard is a single
  Raft entry, and one that crosses shards needs two-phase commit. Percolator's snapshot isolation runs all its phases
  either way, so crossing shards adds messages but hardly any latency.
protocol: sharded-transactions
roles: { coordinator: 1, storage: 9 }
duration: 3s
network: { latency: 2ms }
disk: { sync: 1ms }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 3000 }
  operations: { txn: 100 }
  txn: { length: 2, reads: 0% }
  from: 1s
experiment:
  repeat: 3
  vary:
    options.isolation: [serializable, snapshot]
    workload.crossShard: [0%, 10%, 50%, 100%]
  measure: [latency.mean, latency.p99, messages.perOperation, txn.aborted.count]
