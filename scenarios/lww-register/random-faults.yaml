version: 2
name: Last-write-wins registers under random faults
description: >-
  Each seed injects different random faults. The store is not linearizable, but the newest acknowledged write of each
  key must survive, clients must be served once the faults end, and the replicas must converge. There are enough keys
  that some are last written during a fault, so later writes do not hide a loss. Clocks start synchronized, so equal
  timestamps can occur.
protocol: lww-register
nodes: 5
seed: 1
duration: 16s
network: { latency: lognormal(1ms 8ms), loss: 1%, duplicate: 1% }
disk: { sync: lognormal(1ms 10ms), write: 20us }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 40, distribution: zipf(0.9) }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 13s
faults:
  - random: { intensity: 40%, phases: true }
expect:
  invariants: true
  progress: { within: 2s }
  converged: { within: 3s }
