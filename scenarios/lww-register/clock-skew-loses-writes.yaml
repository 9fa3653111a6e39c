version: 2
name: Clock skew loses writes under last write wins
description: >-
  The clocks of two nodes fall 2 s behind. Writes on those nodes get older timestamps than the stored values, so they
  are acknowledged and then discarded. Clients do not read their own writes, although each always uses the same node.
  The replicas converge, but without the lost writes.
protocol: lww-register
nodes: 3
seed: 1
duration: 14s
network: { latency: uniform(1ms 5ms) }
workload:
  clients: 3
  rate: 60/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 50, write: 50 }
  target: sticky
  from: 1s
  until: 12s
faults:
  - { name: n3's clock falls 2 s behind, at: 4s, skew: { nodes: n3, by: -2s } }
  - { name: n2's clock falls 2 s behind, at: 6s, skew: { nodes: n2, by: -2s } }
expect:
  invariants: true
  readYourWrites(realTime): false
  converged: { within: 1s }
  availability: "== 100%"
