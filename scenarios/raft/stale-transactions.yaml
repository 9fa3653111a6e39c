version: 2
name: Stale read-only transactions are serializable but not strictly serializable
description: >-
  The mutant serves read-only transactions from the leader's own state, without confirming that it still leads. While
  the old leader is partitioned, those transactions miss writes that the new leader has acknowledged, which violates
  strict serializability. Each still sees a consistent snapshot in session order, so the history is serializable. The
  scenario expects this violation, so it fails without the mutant.
protocol: raft
options: { mutant: local-reads }
nodes: 5
seed: 1
duration: 10s
network: { latency: uniform(1ms 5ms) }
workload:
  clients: 5
  rate: 100/s
  keys: { count: 3, distribution: uniform }
  operations: { txn: 100 }
  txn: { length: 1..3, reads: 90% }
  from: 1s
  until: 9s
faults:
  - { at: 3s, for: 3s, isolate: leader }
expect:
  invariants: true
  strongSessionSerializable: true
  strongSessionSnapshotIsolation: true
  strictSerializable: false
