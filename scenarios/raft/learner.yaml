version: 2
name: A learner serves reads, and votes only after it is promoted
description: >-
  n4 joins as a learner and catches up from a snapshot (dissertation §4.2.1). It serves linearizable reads, but counts in
  no majority: while it and one voter are down, the other two voters still commit. As a voter it would have stalled the
  cluster. Afterwards it is promoted.
protocol: raft
options: { snapshotEvery: 20, followerReads: true, preVote: true }
nodes: 3
duration: 6s
network: { latency: uniform(1ms 5ms) }
workload: { from: 0s, clients: 3, rate: 40/s, keys: { count: 5 }, target: any, until: 5s }
faults:
  - { at: 1500ms, join: n4 }
  - { at: 1600ms, addLearner: n4 }
  - { at: 2500ms, for: 1500ms, crash: [n4, follower] }
  - { at: 4200ms, promote: n4 }
expect:
  linearizable: true
  converged: { within: 1s }
  operations.info: "== 0"
