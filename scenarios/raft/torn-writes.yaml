version: 2
name: Power failures with torn writes
description: >-
  About once a second all five nodes crash together. Each disk keeps only a prefix of its unsynced writes, so every node
  restarts with a different amount missing. Acknowledged writes survive, because they had been synced on a majority.
protocol: raft
nodes: 5
seed: 1
duration: 12s
network: { latency: lognormal(1ms 5ms) }
disk: { sync: lognormal(5ms 30ms), write: 20us }
workload:
  clients: 3
  rate: 150/s
  keys: { count: 4, distribution: uniform }
  operations: { read: 40, write: 60 }
  from: 1s
  until: 11s
faults:
  - { name: power failure, every: 1s..1500ms, between: [2s, 10s], for: 20ms..200ms, crash: all, lose: torn }
expect:
  linearizable: true
  converged: { within: 1s }
