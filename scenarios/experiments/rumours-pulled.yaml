# Takes a few minutes:  splitbrain sweep experiments/rumours-pulled
# Narrower intervals:   splitbrain sweep experiments/rumours-pulled --runs 200
version: 2
name: How many nodes miss a pulled rumour
description: >-
  This reproduces Table 3 of Demers et al., “Epidemic algorithms for replicated database maintenance” (PODC 1987). In
  each cycle, each of 1,000 nodes pulls rumours from a random peer. A node stops spreading a write after k consecutive
  cycles in which every requester already had it. Pulling misses far fewer nodes than pushing for the same traffic.
  rumour.residue is the share of nodes that never receive the write (the paper's s), traffic.perNode is m, and delay.max
  is t_last, at one second per cycle. At k = 3, about one node is missed in 250 runs, so a short sweep shows none. The
  default `judges: cycles` is fitted to the paper's figures.
protocol: gossip-rumours
options: { rumours: pull, feedback: true, loses: counter, k: 1, cycle: 1s, inStep: true, antiEntropy: off }
nodes: 1000
seed: 1
duration: 35s
network: { latency: 1ms }
disk: { sync: 0s }
workload: { clients: 1, script: [{ at: 2ms, client: c1, write: k1 }] }
experiment:
  repeat: 15
  vary: { options.k: [1, 2, 3] }
  measure: [rumour.residue, traffic.perNode, delay.max]
  reference: demers-1987-table-3
expect: { invariants: true }
