version: 2
name: QUORUM tolerates one failed replica
description: >-
  A Cassandra-style cluster of six nodes with replication factor 3 reads and writes at QUORUM. One node is down for 3 s.
  Requests still succeed with the other two replicas, and hinted handoff delivers the missed writes when the node
  returns.
protocol: quorum-store
nodes: 6
duration: 12s
network: { latency: lognormal(1ms 5ms) }
disk: { sync: lognormal(500us 5ms) }
workload: { clients: 5, rate: 200/s, keys: { count: 20 }, from: 500ms, until: 10s }
faults:
  - { at: 3s, for: 3s, crash: n2 }
expect:
  invariants: true
  availability: ">= 99.9%"
  hints.kept.count: ">= 1"
  copies.p50: "== 3"
