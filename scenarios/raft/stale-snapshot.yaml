version: 2
name: A delayed snapshot must not roll a follower back
description: >-
  n3 falls behind, and the leader's snapshot for it is delayed by 600 ms. Meanwhile the leader sends the snapshot again,
  and n3 installs it and applies later entries. Then the delayed copy arrives. Raft ignores a snapshot that is not ahead
  of the commit index, and passes. With `--mutant stale-snapshot-installed`, n3 returns to the older state.
protocol: raft
catches: stale-snapshot-installed
options: { preVote: true }
nodes: 3
duration: 4s
network: { latency: constant(5ms) }
workload: { from: 0s, clients: 2, rate: 20/s, keys: { count: 2 }, operations: { write: 1 }, until: 3s }
faults:
  - { name: n1 leads, at: 700ms, transfer: n1 }
  - { name: n3 falls behind, at: 1s, for: 1s, block: { from: n1, to: n3 } }
  - { name: n1 compacts its log, at: 1900ms, snapshot: n1 }
  - { name: the link recovers late, at: 2s, for: 100ms, clog: { link: [n3, n1] } }
  - { name: the snapshot is delayed, at: 2103ms, for: 10ms, slow: { link: [n1, n3], by: 600ms } }
expect:
  linearizable: true
  converged: { within: 1s }
