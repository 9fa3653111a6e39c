# Without the tree:  splitbrain run gossip/tree-of-a-thousand --set options.tree=false   # exits 1: each write arrives four times
# With 10,000 nodes: splitbrain run experiments/ten-thousand-nodes
version: 2
name: Plumtree broadcasts to 1,000 nodes with five neighbours each
description: >-
  Each of 1,000 nodes has five neighbours and remembers 30 other nodes. The first write floods every link, so each node
  receives it about four times. Links that deliver a duplicate are pruned, which leaves a spanning tree, and later
  writes reach each node about once. When 50 nodes crash, announcements show their neighbours what they have missed, and
  the tree is repaired.
protocol: gossip-plumtree
options: { joining: 1500ms, period: 500ms }
nodes: 1000
seed: 1
duration: 7s
network: { latency: 1ms..10ms }
workload: { clients: 1, rate: 2/s, arrivals: regular, operations: { write: 1 }, keys: { count: 1000, distribution: sequential }, from: 3s, until: 6s }
faults:
  - { name: 50 nodes crash, at: 4500ms, crash: random(50) }
expect:
  invariants: true
  converged: { within: 1s }
  traffic.perNode: "< 12"
