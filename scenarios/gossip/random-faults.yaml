version: 2
name: Anti-entropy repairs what rumours miss under random faults
description: >-
  Ten nodes spread writes by rumour mongering under random faults that differ with each seed. Rumours die out quickly,
  so a node that is down or partitioned misses them. Periodic anti-entropy repairs it, and all replicas converge within
  3 seconds of the last write or fault.
protocol: gossip-rumours
nodes: 10
duration: 16s
network: { latency: lognormal(1ms 8ms), loss: 1%, duplicate: 1% }
workload: { clients: 4, rate: 60/s, keys: { count: 20 }, from: 500ms, until: 11s }
faults:
  - random: { intensity: 40%, phases: true }
expect:
  invariants: true
  progress: { within: 2s }
  converged: { within: 3s }
