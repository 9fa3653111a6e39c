version: 2
name: Transactions stay strictly serializable across leader failures
description: >-
  Clients run transactions of up to four steps that read lists and append to them. Raft stores each transaction as one
  log entry, so it is atomic. A read-only transaction is served like a read, without an entry (§8). The history is
  strictly serializable while the leader is partitioned, crashes and pauses.
protocol: raft
nodes: 5
seed: 1
duration: 12s
network: { latency: uniform(1ms 5ms), loss: 0.5% }
workload:
  clients: 5
  rate: 60/s
  keys: { count: 4, distribution: zipf(0.99) }
  operations: { txn: 100 }
  txn: { length: 1..4, reads: 60% }
  from: 1s
  until: 10s
faults:
  - { at: 2s, for: 2s, isolate: leader }
  - { at: 5s, for: 1s, crash: leader }
  - { at: 7s, for: 1s, pause: leader }
expect:
  invariants: true
  strictSerializable: true
  converged: { within: 2s }
