version: 2
name: Viewstamped Replication under random faults
description: >-
  Each seed generates different partitions, crashes, pauses and delays, on a network that loses and duplicates messages.
  Faults target two of the five nodes, because the log is lost if a majority restarts together.
  The history must stay linearizable, and the replicas must converge.
protocol: viewstamped
nodes: 5
seed: 1
duration: 9s
network: { latency: uniform(1ms 10ms), loss: 1%, duplicate: 2% }
workload: { clients: 4, rate: 50/s, keys: { count: 3 }, operations: { read: 40, write: 40, cas: 20 }, until: 7s }
faults:
  - { at: 500ms, for: 5500ms, random: { nodes: [n1, n2] } }
expect:
  invariants: true
  linearizable: true
  converged: { within: 2s }
