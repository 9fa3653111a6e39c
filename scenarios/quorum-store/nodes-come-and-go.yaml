version: 2
name: Bootstrap and decommission under load
description: >-
  Two nodes join a Cassandra-style ring, and an operator decommissions another. While data is streamed to the new
  replicas, each write needs a quorum on both the old and the new ring. Afterwards the former replicas drop their keys,
  as with nodetool cleanup. The history stays linearizable.
protocol: quorum-store
nodes: 4
duration: 12s
network: { latency: 1ms..10ms }
workload: { from: 0s, clients: 5, rate: 200/s, keys: { count: 30 }, retry: false, until: 10s }
faults:
  - { at: 2s, join: n5 }
  - { at: 4s, join: n6 }
  - { at: 6s, decommission: n1 }
  - { when: member.left, after: 100ms, leave: n1 }
expect:
  invariants: true
  linearizable: true
  converged: { within: 2s }
  keys.dropped.count: ">= 1"
  availability: ">= 99.5%"
