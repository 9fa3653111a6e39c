version: 2
name: "The 2015 bug: two single-server changes with disjoint majorities"
description: >-
  The dissertation's single-server changes had a bug, which Ongaro published in 2015. (a) n1 leads and appends the removal
  of n4, which reaches no other node. (b) n2 is elected, but its entries reach only n4. (c) n2 is asked to remove n1.
  In that configuration n2 and n4 are a majority. (d) In n1's configuration n1 and n3 are a majority, and n1 is elected.
  Raft passes, because n2 may not start a change before it has committed an entry of its own term. With `--mutant
  change-before-no-op`, n2 commits writes in step (c) that the leader of step (d) lacks.
protocol: raft
catches: change-before-no-op
options: { membership: single, preVote: true }
nodes: 4
duration: 7s
network: { latency: constant(10ms) }
disk: { sync: constant(1ms), write: constant(0us) }
workload: { clients: 2, rate: 10/s, keys: { count: 2 }, target: any, until: 6s }
faults:
  - { name: only n1 can win, at: 0s, for: 1s, block: { from: [n2, n3, n4], to: [n2, n3, n4] } }
  - { name: (a) n1 is partitioned, at: 1s, for: 2s, partition: [[n1], [n2, n3, n4]] }
  - { name: (a) n1 removes n4, at: 1010ms, for: 100ms, to: n1, reconfigure: { remove: n4 } }
  - { name: (b) only n2 can win, at: 1s, for: 2s, block: { from: [n3, n4], to: [n3, n4] } }
  - { name: (b) n2 reaches only n4, when: election.won, nth: 2, for: 2s, block: { from: n2, to: n3 } }
  - { name: (c) n2 is asked to remove n1, at: 2s, for: 500ms, to: n2, reconfigure: { remove: n1 } }
  - { name: (d) n1 reaches n3, at: 3s, for: 1500ms, partition: [[n1, n3], [n2, n4]] }
expect:
  linearizable: true
  converged: { within: 1s }
