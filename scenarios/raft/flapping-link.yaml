version: 2
name: Pre-vote protects the leader from one flapping link
description: >-
  The link between the leader and one follower fails for 400 ms of every 600 ms, so that follower misses heartbeats.
  With pre-vote the other nodes reject its candidacy because they still hear the leader, and clients are unaffected.
  With `--set options.preVote=false` the one bad link repeatedly deposes a healthy leader.
protocol: raft
options: { preVote: true }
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
  - { name: link failure, every: 600ms, between: [3s, 9s], for: 400ms, flaky: { link: [leader, follower], loss: 100% } }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 99%"
  leader.changes: "== 1"
