version: 2
name: Viewstamped Replication survives a rolling restart, but not two restarts at once
description: >-
  All three nodes restart in turn, and each recovers the log from the other two. Then two nodes restart together. Each
  needs replies from two nodes that still have their memory, so neither recovers. The cluster returns no wrong result,
  but it never serves another request. That is the price of a log that is not on disk.
protocol: viewstamped
nodes: 3
duration: 8s
workload: { from: 0s, rate: 20/s }
faults:
  - { at: 1s, restart: n1 }
  - { at: 2s, restart: n2 }
  - { at: 3s, restart: n3 }
  - { at: 4s, restart: [n2, n3] }
expect:
  invariants: true
  linearizable: true
  unavailable.longest: "> 3s"
  quorum.lost.count: "> 0"
