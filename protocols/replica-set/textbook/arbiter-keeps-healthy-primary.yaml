version: 2
name: An arbiter refuses its vote while it sees the primary, and grants it afterwards
description: MongoDB's replication internals, Voter Perspective
protocol: replica-set
options: { w: 1 }
nodes: [n1, n2, arbiter]
duration: 65s
workload: { clients: 1, rate: 2/s, operations: [write], until: 63s }
faults:
  - { at: 5s, bridge: [n1, arbiter, n2] }
  - { at: 35s, crash: n1 }
slices: { bridged: { between: [5s, 34s] }, after: { between: [60s, 63s] } }
# With `w: 1`, the crash loses the writes that n2 could not fetch.
expect: { writes.lost: off, leader.changes: "== 2", availability@bridged: "== 100%", availability@after: "== 100%" }
