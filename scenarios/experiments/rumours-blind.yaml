# Takes a few minutes:  splitbrain sweep experiments/rumours-blind
# Narrower intervals:   splitbrain sweep experiments/rumours-blind --runs 200
version: 2
name: How many nodes miss a rumour pushed without feedback
description: >-
  This reproduces Table 2 of Demers et al., “Epidemic algorithms for replicated database maintenance” (PODC 1987). One
  write spreads through 1,000 nodes. Senders get no feedback, and stop with probability 1/k after each cycle.
  rumour.residue is the share of nodes that never receive the write (the paper's s), traffic.perNode is m, and delay.max
  is t_last, at one second per cycle.
protocol: gossip-rumours
options: { rumours: push, feedback: false, loses: coin, k: 1, cycle: 1s, inStep: true, antiEntropy: off }
nodes: 1000
seed: 1
duration: 80s
network: { latency: 1ms }
disk: { sync: 0s }
workload: { clients: 1, script: [{ at: 2ms, client: c1, write: k1 }] }
experiment:
  repeat: 15
  vary: { options.k: [1, 2, 3, 4, 5] }
  measure: [rumour.residue, traffic.perNode, delay.max]
  reference: demers-1987-table-2
expect: { invariants: true }
