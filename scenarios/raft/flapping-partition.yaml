version: 2
name: Partitions that change faster than elections complete
description: >-
  Partitions start and heal every second or so. Terms rise, the leader changes often, and clients retry their commands
  at one leader after another. Each command is applied at most once, and the nodes converge when the faults stop.
protocol: raft
nodes: 5
seed: 1
duration: 24s
network: { latency: lognormal(1ms 8ms), loss: 1%, duplicate: 1% }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 40, write: 40, cas: 20 }
  from: 1s
  until: 22s
faults:
  - { every: 500ms..1500ms, between: [2s, 20s], for: 200ms..1s, partition: [minority, rest] }
  - { every: 500ms..1500ms, between: [2s, 20s], for: 200ms..1s, isolate: leader }
expect:
  linearizable: true
  converged: { within: 2s }
