version: 2
name: Bank transfers keep their total through shard failovers
description: >-
  Clients move money between twelve accounts on three shards, and read all balances. Half of the transfers cross shards.
  A shard's leader crashes, a coordinator crashes, and another shard's leader is partitioned. Under snapshot isolation
  every read finds the same total. With `--mutant reads-ignore-locks`, some see half of a transfer.
protocol: sharded-transactions
catches: reads-ignore-locks
options: { isolation: snapshot }
roles: { coordinator: 2, storage: 5 }
seed: 1
duration: 6s
network: { latency: uniform(1ms 4ms) }
workload: { clients: 4, rate: 40/s, operations: { transfer: 60, read: 40 }, crossShard: 50%, from: 500ms, until: 4s }
faults:
  - { at: 1s, for: 600ms, crash: leader(shard-2) }
  - { at: 2s, for: 500ms, crash: coordinator-1 }
  - { at: 3s, for: 600ms, isolate: leader(shard-3) }
expect:
  invariants: true
  constantTotal: true
  converged: { within: 2s }
