version: 2
name: Nodes crash halfway through handling a message
description: >-
  Nodes repeatedly crash between two effects of one handler: after saving an entry but before acknowledging it, or after
  sending an entry to only one follower. Raft survives each case because it writes to stable storage before it responds
  (Figure 2). With `--mutant reply-before-persist` the same crashes lose acknowledged state, and the run fails.
protocol: raft
catches: reply-before-persist
options: { electionTimeout: 100ms..200ms, heartbeat: 20ms }
nodes: 3
seed: 1
duration: 12s
network: { latency: 500us..3ms }
disk: { sync: 500us..4ms, write: 20us }
workload:
  from: 0s
  clients: 4
  rate: 300/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 50, write: 50 }
  until: 10500ms
faults:
  - { every: 100ms..300ms, between: [500ms, 10s], for: 50ms, crash: follower, amid: effects }
  - { every: 400ms..600ms, between: [500ms, 10s], for: 50ms, crash: leader, amid: effects }
expect:
  linearizable: true
  converged: { within: 1s }
