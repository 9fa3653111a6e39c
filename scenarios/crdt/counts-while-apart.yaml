version: 2
name: A G-Counter stays available during a partition
description: >-
  Five nodes count visitors, and both sides of a 4-second partition keep accepting increments. Reads are stale in the
  meantime, so the history is not linearizable. Merging takes the maximum of each replica's count, so duplicate messages
  do no harm and all nodes converge on the correct total.
protocol: crdt-g-counter
nodes: 5
seed: 1
duration: 12s
network: { latency: lognormal(1ms 8ms), loss: 1%, duplicate: 5% }
workload:
  from: 0s
  clients: 4
  rate: 100/s
  keys: { count: 3 }
  operations: { read: 50, increment: 50 }
  until: 8s
  final: { after: 2s }
faults:
  - { name: a minority is partitioned, at: 3s, for: 4s, partition: [minority, rest] }
expect:
  invariants: true
  linearizable: false
  eventual: true
  converged: { within: 1s }
  availability: "== 100%"
