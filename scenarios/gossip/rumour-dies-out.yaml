# With anti-entropy, all nodes converge:  splitbrain run gossip/rumour-dies-out --set options.antiEntropy=both --set expect.converged=true
version: 2
name: Without anti-entropy, a rumour misses some nodes
description: >-
  One write spreads through 100 nodes by rumour mongering. With k = 1, a node stops spreading it after contacting one
  peer that already has it. This costs about two messages per node, but 10 to 20 nodes never receive the write. With k =
  4, almost every node receives it, for three times the messages. Only anti-entropy guarantees that all do.
protocol: gossip-rumours
options: { k: 1, antiEntropy: off }
nodes: 100
seed: 1
duration: 4s
network: { latency: 1ms..5ms }
workload: { clients: 1, script: [{ at: 100ms, client: c1, write: k1, to: n1 }] }
expect:
  invariants: true
  converged: false
  rumour.residue: "> 5%"
  traffic.perNode: "< 2.5"
