version: 2
name: "Flexible quorums: two of five nodes keep committing, but cannot elect a leader"
description: >-
  With a phase 2 quorum of two, the leader and one follower keep committing while three of the five nodes are down, which
  would stop Raft. The price is a phase 1 quorum of four. When the leader and one other node crash later, the remaining
  majority cannot elect a leader until one of them returns.
protocol: multi-paxos
options: { phase1Quorum: 4, phase2Quorum: 2 }
nodes: 5
seed: 1
duration: 8s
network: { latency: uniform(1ms 3ms) }
workload: { clients: 3, rate: 40/s, from: 500ms, until: 7s }
faults:
  - { name: three followers crash, at: 1s, for: 2s, crash: [follower, follower, follower] }
  - { name: the leader and a follower crash, at: 4s, for: 2s, crash: [leader, follower] }
expect:
  invariants: true
  linearizable: true
  converged: true
  leader.changes: ">= 2"
  election.time.max: ">= 2s"
