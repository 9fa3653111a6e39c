version: 2
name: Without randomized timeouts every election is a split vote
description: >-
  All nodes have the same election timeout, so they become candidates at the same moment, vote for themselves, and
  repeat (§5.2). No leader is elected and no operation completes. With a range (`--set
  options.electionTimeout=150ms..300ms`) a leader is elected.
protocol: raft
options: { electionTimeout: 150ms }
nodes: 5
seed: 1
duration: 10s
network: { latency: constant(5ms) }
workload:
  clients: 2
  rate: 20/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 9s
expect:
  progress: false
  invariants: true
  availability: "== 0%"
