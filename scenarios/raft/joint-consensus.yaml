version: 2
name: Joint consensus replaces two of three nodes, including the leader
description: >-
  n4 and n5 join as learners and catch up. The leader then commits a joint configuration, in which every decision needs
  a majority of n1 to n3 and a majority of n3 to n5 (dissertation §4.3). Slow links stretch this phase so that it is
  visible in the replay. n1 commits the new configuration, in which it is not a member, and steps down.
protocol: raft
options: { preVote: true, electionTimeout: 300ms..600ms }
nodes: 3
duration: 6s
network: { latency: uniform(1ms 5ms) }
workload: { clients: 2, rate: 20/s, keys: { count: 3 }, until: 5s }
faults:
  - { name: n1 leads, at: 700ms, transfer: n1 }
  - { at: 1s, join: [n4, n5] }
  - { at: 1500ms, for: 1500ms, slow: { link: [n1, rest], by: 80ms } }
  - { at: 1500ms, reconfigure: { add: [n4, n5], remove: [n1, n2] } }
  - { at: 4500ms, leave: [n1, n2] }
expect:
  linearizable: true
  converged: { within: 1s }
  progress: { within: 500ms }
