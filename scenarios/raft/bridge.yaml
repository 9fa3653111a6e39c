version: 2
name: A partial partition with one bridge node causes repeated elections
description: >-
  Two pairs of nodes cannot reach each other, and the fifth node reaches both. Each pair forms a majority with the
  fifth, so the pair without a leader starts an election and deposes the other pair's leader. This repeats until the
  fifth node wins. Cloudflare's three-node etcd cluster was partitioned this way on 2 November 2020. With pre-vote
  (`--set options.preVote=true`) the leader stays, because the fifth node still hears it.
protocol: raft
options: { preVote: false }
nodes: 5
seed: 1
duration: 12s
network: { latency: lognormal(1ms 5ms) }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 10s
faults:
  - { name: switch failure, at: 3s, for: 5s, bridge: [[leader, follower], follower, rest] }
expect:
  linearizable: true
  converged: { within: 1s }
  leader.changes: ">= 2"
