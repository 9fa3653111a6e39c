version: 2
name: A leader with a stopped clock serves no stale reads
description: >-
  Twice, the leader's clock stops and the leader is then partitioned. Its timers never fire, so check-quorum
  (dissertation §6.2) does not make it step down, and it still believes that it leads after another is elected. It
  returns no stale read, because a read is confirmed by a majority and not by a clock (§6.4). With `--mutant
  unconfirmed-reads` the run fails.
protocol: raft
catches: unconfirmed-reads
options: { checkQuorum: true }
nodes: 5
seed: 1
duration: 12s
network: { latency: uniform(1ms 5ms) }
workload:
  clients: 5
  rate: 150/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 60, write: 40 }
  target: any
  from: 1s
  until: 10s
faults:
  - { name: stopped clock, every: 4s, between: [2s, 10s], for: 3s, skew: { nodes: leader, stopped: true, reset: false } }
  - { every: 4s, between: [2100ms, 10s], for: 2s, isolate: leader }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 95%"
  leader.changes: ">= 3"
