version: 2
name: A partitioned leader that reads locally returns stale values
description: >-
  The mutant serves reads from the leader's own state, without a round of heartbeats to confirm that it still leads
  (§8). While the old leader is partitioned, it returns values that have been overwritten on the new leader. No Raft
  invariant is violated; only the client history shows the bug. The scenario expects this violation of linearizability,
  so it passes with the mutant and fails without it.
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
  operations: { read: 60, write: 40 }
  target: any
  from: 1s
  until: 9s
faults:
  - { at: 3s, for: 3s, isolate: leader }
expect:
  invariants: true
  linearizable: false
