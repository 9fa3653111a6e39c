version: 2
name: Quorums that do not intersect choose two values for one slot
description: >-
  Quorums of three for phase 1 and two for phase 2 need not intersect among five nodes. During a partition, the leader
  and one follower keep choosing values, while the other three elect a second leader that reuses the same slots. With
  `--set options.phase1Quorum=4` the three cannot elect one.
protocol: multi-paxos
options: { phase1Quorum: 3, phase2Quorum: 2 }
nodes: 5
seed: 1
duration: 3s
network: { latency: 2ms }
workload: { clients: 4, rate: 40/s, keys: { count: 2 }, from: 500ms, until: 2500ms }
faults:
  - { at: 1s, for: 1s, partition: [[leader, follower, c1, c2], [rest, c3, c4]] }
expect:
  invariants: false
  linearizable: false
