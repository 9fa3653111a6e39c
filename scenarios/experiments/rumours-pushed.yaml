# Takes a few minutes:  splitbrain sweep experiments/rumours-pushed
# Narrower intervals:   splitbrain sweep experiments/rumours-pushed --runs 200
version: 2
name: How many nodes miss a pushed rumour
description: >-
  This reproduces Table 1 of Demers et al., “Epidemic algorithms for replicated database maintenance” (PODC 1987). One
  write spreads through 1,000 nodes. In each cycle, every node that is spreading it pushes it to a random peer, and a
  node stops after k redundant cycles. rumour.residue is the share of nodes that never receive the write (the paper's
  s), traffic.perNode is m, and delay.max is t_last, at one second per cycle. The paper leaves two rules open, and we
  fitted both to its figures: the counter resets when a push reaches a new node, and all pushes that reach a new node in
  the same cycle count as useful. With `--set options.resets=false --set options.judges=messages`, about 20% of the
  nodes are missed at k = 1, as the paper's equation predicts.
protocol: gossip-rumours
options: { rumours: push, feedback: true, loses: counter, k: 1, cycle: 1s, inStep: true, antiEntropy: off }
nodes: 1000
seed: 1
duration: 40s
network: { latency: 1ms }
disk: { sync: 0s }
workload: { clients: 1, script: [{ at: 2ms, client: c1, write: k1 }] }
experiment:
  repeat: 15
  vary: { options.k: [1, 2, 3, 4, 5] }
  measure: [rumour.residue, traffic.perNode, delay.max]
  reference: demers-1987-table-1
expect: { invariants: true }
