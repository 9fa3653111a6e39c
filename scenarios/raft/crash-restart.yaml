version: 2
name: Nodes crash and restart without losing acknowledged writes
description: >-
  Every 1 to 2 seconds a node crashes and loses its unsynced writes. It restarts within a second, restores its term,
  vote and log, and catches up. Some of the crashes hit the leader. No acknowledged write is lost.
protocol: raft
nodes: 5
seed: 1
duration: 24s
network: { latency: lognormal(1ms 8ms), loss: 0.5%, duplicate: 0.5% }
disk: { sync: lognormal(1ms 10ms), write: 20us }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 40, write: 40, cas: 20 }
  from: 1s
  until: 22s
faults:
  - { every: 1s..2s, between: [2s, 20s], for: 300ms..1s, crash: random, lose: unsynced }
  - { every: 4s..6s, between: [2s, 20s], for: 300ms..1s, crash: leader, lose: unsynced }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 90%"
