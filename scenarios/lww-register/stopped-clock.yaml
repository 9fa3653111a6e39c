version: 2
name: A stopped clock loses writes under last write wins
description: >-
  One node's clock stops for 4 s and then runs 4 s behind. Its writes get older timestamps than those of the other
  nodes, so they are acknowledged and then discarded. Once the clock is corrected, no more writes are lost. No invariant
  is violated, and the replicas converge.
protocol: lww-register
nodes: 3
seed: 1
duration: 14s
network: { latency: uniform(1ms 5ms) }
workload:
  clients: 16
  rate: 160/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 50, write: 50 }
  target: sticky
  from: 1s
  until: 12s
faults:
  - { name: n1's clock stops, at: 3s, for: 4s, skew: { nodes: n1, stopped: true, reset: false } }
  - { name: n1's clock is corrected, at: 9s, skew: { nodes: n1, by: 4s } }
expect:
  invariants: true
  readYourWrites(realTime): false
  converged: { within: 1s }
  availability: "== 100%"
