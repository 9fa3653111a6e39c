version: 2
name: Raft stays linearizable under clock skew
description: >-
  Node clocks are off by seconds, drift, and jump in both directions. Reads and writes remain linearizable, because
  neither Raft's safety (§5.6) nor ReadIndex reads depend on clocks.
protocol: raft
options: { preVote: true, checkQuorum: true }
nodes: 5
seed: 1
duration: 20s
network: { latency: lognormal(1ms 8ms), loss: 0.1% }
clocks: { offset: -5s..5s, drift: -500ppm..500ppm }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 50, write: 40, cas: 10 }
  from: 1s
  until: 18s
faults:
  - { every: 1s..2s, between: [2s, 16s], skew: { nodes: random, by: 2s } }
  - { every: 1s..2s, between: [2s, 16s], skew: { nodes: random, by: -2s } }
  - { every: 5s..7s, between: [2s, 16s], for: 1s, isolate: leader }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 95%"
