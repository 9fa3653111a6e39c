version: 2
name: "Gray failure: a slow leader is never replaced"
description: >-
  Every message to or from the leader takes 60 ms longer. Its heartbeats are late but regular, so no follower starts an
  election, and every operation is slow for as long as the fault lasts. A crashed leader would have been replaced in
  about 300 ms. Huang et al. (HotOS 2017) call this a gray failure.
protocol: raft
nodes: 5
seed: 1
duration: 14s
network: { latency: 1ms..3ms }
options: { electionTimeout: 150ms..300ms }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 50, write: 50 }
  target: leader
  from: 1s
  until: 13s
faults:
  - { name: slow network card, at: 3s, for: 9s, slow: { nodes: leader, by: uniform(55ms 65ms) } }
expect:
  invariants: true
  linearizable: true
  leader.changes: "== 1"
  availability: ">= 99%"
  latency.p50: "> 100ms"
