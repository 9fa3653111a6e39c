version: 2
name: One node that runs twice breaks Raft
description: >-
  A second instance of n1 starts with the same identity, as if its virtual machine had been cloned. During a partition,
  each side counts n1 towards its majority of two, elects a leader and commits its own entries. Raft tolerates crashes,
  but no Byzantine node. Compare `hotstuff/one-twin`.
protocol: raft
nodes: 3
seed: 1
duration: 2s
network: { latency: 5ms }
workload: { clients: 2, rate: 20/s, keys: { count: 1 }, from: 400ms }
faults:
  - { at: 0s, twin: n1 }
  - { at: 0s, partition: [[n1, n2, c1], [n1-twin, n3, c2]] }
expect:
  invariants: false
  linearizable: false
  twins.equivocations: "> 0"
