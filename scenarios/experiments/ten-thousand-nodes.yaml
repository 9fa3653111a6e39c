# Takes about 40 s of CPU time and 1.8 GB of memory.
version: 2
name: HyParView and Plumtree with 10,000 nodes
description: >-
  This uses the cluster size and view sizes of the papers' simulations: 10,000 nodes, each with five neighbours and a
  passive view of 30. The nodes join within 4 seconds. The first write builds the broadcast tree, 500 nodes crash, and
  the second write still reaches all the others. The sweep compares the tree with flooding.
protocol: gossip-plumtree
options: { joining: 4s, period: 2s, shuffle: 4s }
nodes: 10000
seed: 1
duration: 10s
network: { latency: 1ms..10ms }
workload: { clients: 1, rate: 1/s, arrivals: regular, operations: { write: 1 }, keys: { count: 1000, distribution: sequential }, from: 5500ms, until: 7500ms }
faults:
  - { name: 500 nodes crash, at: 6200ms, crash: random(500) }
experiment:
  repeat: 1
  vary: { options.tree: [true, false] }
  measure: [traffic.perNode, delay.p50, delay.max, messages.sent]
expect:
  invariants: true
  converged: { within: 2500ms }
