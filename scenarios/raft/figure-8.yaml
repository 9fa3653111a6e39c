version: 2
name: "Figure 8: why a leader must not commit an earlier term's entry by counting replicas"
description: >-
  Figure 8 of the Raft paper (§5.4.2), step by step. (a) n1 leads and replicates an entry to n2 only. (b) n1 crashes; n5
  is elected by n3 and n4 and appends a different entry at that index. (c) n5 crashes; n1 is re-elected and copies the
  old entry to n3. A majority now has it, but it must not count as committed. n1 crashes. (d) n5 is elected by n3 and n4
  and overwrites the entry everywhere. Partitions force each election result. Raft passes. With `--mutant
  commit-old-term`, step (c) commits an entry that the leader of step (d) lacks.
protocol: raft
catches: commit-old-term
options:
  preVote: true                    # only a winner raises the term, so the terms are 1, 2, 3 and 4
  maxEntries: 1                    # in (c), n3 must get the old entry before n1's new one
nodes: 5
seed: 1
duration: 14s
network: { latency: constant(10ms) }
disk: { sync: constant(1ms), write: constant(0us) }
workload:
  clients: 2
  rate: 10/s
  keys: { count: 2, distribution: uniform }
  operations: { read: 1, write: 3 }
  from: 1s
  until: 12s
faults:
  - { name: only n1 can win, at: 0s, for: 2s, block: { from: [n2, n3, n4, n5], to: [n2, n3, n4, n5] } }
  - { name: (a) n1 reaches only n2, at: 2s, for: 2s, partition: [[n1, n2], [n3], [n4], [n5]] }
  - { name: (b) n1 crashes, at: 4s, for: 2s, crash: n1 }
  - { name: (b) majority of n3 to n5, at: 4s, for: 2s, partition: [[n3, n4, n5], [n1], [n2]] }
  - { name: (b) only n5 can win, at: 4s, for: 2s, block: { from: [n3, n4], to: [n3, n4] } }
  - { name: (b) n5's entry is not replicated, when: election.won, nth: 2, after: 5ms, for: 2s, isolate: n5 }
  - { name: (c) n5 crashes, at: 6s, for: 2s, crash: n5 }
  - { name: (c) majority of n1 to n3, at: 6s, for: 2s, partition: [[n1, n2, n3], [n4], [n5]] }
  - { name: (c) only n1 can win, at: 6s, for: 2s, block: { from: [n2, n3], to: [n2, n3] } }
  - { name: (c) n1's new entry does not reach n3, when: election.won, nth: 3, after: 47ms, for: 2s, isolate: n1 }
  - { name: (d) n1 crashes, at: 8s, for: 2s, crash: n1 }
  - { name: (d) majority of n3 to n5, at: 8s, for: 2s, partition: [[n3, n4, n5], [n1], [n2]] }
  - { name: (d) only n5 can win, at: 8s, for: 2s, block: { from: [n3, n4], to: [n3, n4] } }
expect:
  invariants: true
  linearizable: true
  converged: { within: 1s }
  availability: ">= 25%"           # the staged elections take 8 of the workload's 11 seconds
