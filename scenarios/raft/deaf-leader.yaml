version: 2
name: Check-quorum replaces a leader that can send but not receive
description: >-
  A one-way partition lets the leader's heartbeats through but blocks all replies. No follower starts an election, and
  nothing is committed. With checkQuorum the leader steps down after an election timeout without a majority
  (dissertation §6.2), and another node takes over. With `--set options.checkQuorum=false` the cluster is unavailable
  until the partition heals.
protocol: raft
options: { checkQuorum: true }
nodes: 5
seed: 1
duration: 16s
network: { latency: lognormal(1ms 5ms) }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 14s
faults:
  - { at: 4s, for: 6s, block: { from: followers, to: leader } }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 90%"
  unavailable.longest: "< 3s"
