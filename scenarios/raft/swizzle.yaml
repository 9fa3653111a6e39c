version: 2
name: "Swizzle-clogging: delayed messages arrive from old terms"
description: >-
  The links of three nodes are clogged one after another and then released in a different order, a fault pattern from
  FoundationDB's simulator. Clogged messages are delayed, not dropped, so those of a deposed leader arrive seconds late
  and all at once. Each must be recognized as stale by its term.
protocol: raft
nodes: 5
seed: 1
duration: 12s
network: { latency: lognormal(1ms 5ms), loss: 1%, duplicate: 1% }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 40, write: 40, cas: 20 }
  from: 1s
  until: 10s
faults:
  - { at: 3s, for: 4500ms, swizzle: [leader, random(2)] }
expect:
  linearizable: true
  converged: { within: 2s }
