version: 2
name: A node that does not persist its vote votes twice
description: >-
  Figure 2 requires a node to persist its vote, and the mutant does not. Election timeouts are close together, so
  several nodes become candidates in the same term. The followers restart just after voting, forget their votes, and
  vote again for another candidate of that term. The scenario expects an invariant violation.
protocol: raft
options: { mutant: vote-not-persisted, electionTimeout: 150ms..165ms }
nodes: 5
seed: 1
duration: 4s
network: { latency: constant(10ms) }
disk: { sync: constant(500us), write: constant(0us) }
workload:
  from: 0s
  clients: 1
  rate: 20/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 50, write: 50 }
  until: 3s
faults:
  - { name: restart after voting, when: election.started, nth: 1, after: 12ms, restart: followers }
  - { name: restart after voting, when: election.started, nth: 3, after: 12ms, restart: followers }
  - { name: restart after voting, when: election.started, nth: 5, after: 12ms, restart: followers }
  - { name: restart after voting, when: election.started, nth: 7, after: 12ms, restart: followers }
  - { name: restart after voting, when: election.started, nth: 9, after: 12ms, restart: followers }
  - { every: 1s, between: [1s, 3s], for: 200ms, isolate: leader }
expect:
  invariants: false
