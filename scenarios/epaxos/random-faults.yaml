version: 2
name: EPaxos under random faults
description: >-
  Each seed generates different partitions, crashes, pauses and delays, on a network that loses and duplicates messages.
  The history must stay linearizable, and the replicas must converge.
protocol: epaxos
nodes: 7
seed: 1
duration: 9s
network: { latency: uniform(1ms 10ms), loss: 1%, duplicate: 2% }
workload: { clients: 4, rate: 30/s, keys: { count: 3 }, operations: { read: 40, write: 40, cas: 20 }, until: 7s }
faults:
  - { at: 500ms, for: 5500ms, random: {} }
expect:
  invariants: true
  linearizable: true
  converged: { within: 2s }
