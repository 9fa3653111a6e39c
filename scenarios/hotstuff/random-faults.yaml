version: 2
name: HotStuff under random faults
description: >-
  Each seed generates different partitions, crashes, pauses and delays, on a network that loses and duplicates messages.
  One node has a twin. The history must stay linearizable, and the correct replicas must converge.
protocol: hotstuff
nodes: 4
seed: 1
duration: 9s
network: { latency: uniform(1ms 10ms), loss: 1%, duplicate: 2% }
workload: { from: 0s, clients: 4, rate: 50/s, keys: { count: 3 }, operations: { read: 40, write: 40, cas: 20 }, until: 7s }
faults:
  - { at: 0s, twin: n1 }
  - { at: 500ms, for: 5500ms, random: {} }
expect:
  invariants: true
  linearizable: true
  converged: { within: 2s }
