version: 2
name: A ring partition prevents a stable leader
description: >-
  Each of five nodes can reach only its two neighbours. Any leader has a majority, but two nodes cannot hear it and
  start elections, so terms rise and the leader keeps changing. Safety is unaffected. With pre-vote (`--set
  options.preVote=true`) the leader stays, because each candidate has a neighbour that still hears it.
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
  - { at: 3s, for: 5s, ring: all }
expect:
  linearizable: true
  converged: { within: 1s }
  leader.changes: ">= 8"
  availability: ">= 90%"
