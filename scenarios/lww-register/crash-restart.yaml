version: 2
name: Acknowledged writes survive crashes
description: >-
  Nodes crash and lose their unsynced data. A node syncs each write to disk before it acknowledges it, so the newest
  write of each key survives the restart, and gossip replicates it.
protocol: lww-register
nodes: 5
seed: 1
duration: 18s
network: { latency: lognormal(1ms 8ms), loss: 2%, duplicate: 2% }
disk: { sync: lognormal(1ms 10ms), write: 20us }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 50, write: 40, cas: 10 }
  from: 1s
  until: 16s
faults:
  - { every: 500ms..1s, between: [2s, 14s], for: 100ms..500ms, crash: random, lose: unsynced }
expect:
  invariants: true
  converged: { within: 2s }
