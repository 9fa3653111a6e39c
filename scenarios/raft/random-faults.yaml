version: 2
name: Raft under random faults
description: >-
  Each seed generates a different schedule of faults, using a random subset of fault kinds, with fault-free periods in
  between. Reads and writes stay linearizable throughout. After the last fault heals, every client completes an
  operation within 2 seconds.
protocol: raft
options: { maxEntries: 4 }          # small batches, so that a follower can be left partly caught up
nodes: 5
seed: 1
duration: 16s
network: { latency: lognormal(1ms 8ms), loss: 0.5%, duplicate: 0.5% }
clocks: { offset: -20ms..20ms, drift: -50ppm..50ppm }
disk: { sync: lognormal(1ms 10ms), write: 20us }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 40, write: 40, cas: 20 }
  from: 1s
  until: 15s
  target: any                      # so that a partitioned leader still receives requests
faults:
  - random: { intensity: 40%, phases: true }
expect:
  invariants: true
  linearizable: true
  progress: { within: 2s }
  converged: { within: 1s }
