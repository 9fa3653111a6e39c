version: 2
name: Replicas converge after a partition heals
description: >-
  Five nodes are partitioned into two groups for 6 s. Both sides stay available and serve stale reads, so the history is
  not linearizable. The clients stop 1 s before the partition heals. Gossip then exchanges the writes, the latest write
  of each key wins, and the replicas converge (eventual consistency).
protocol: lww-register
nodes: 5
seed: 1
duration: 14s
network: { latency: lognormal(1ms 8ms), loss: 1% }
clocks: { offset: -5ms..5ms }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 10, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 9s
faults:
  - { name: network split, at: 4s, for: 6s, partition: [minority, rest] }
expect:
  invariants: true
  linearizable: false
  converged: { within: 2s }
  availability: ">= 99.9%"
