version: 2
name: Cassandra at LOCAL_QUORUM while a data centre is partitioned
description: >-
  Cassandra with replication factor 3 in each of two data centres (NetworkTopologyStrategy) reads and writes at
  LOCAL_QUORUM. The link between the data centres fails for 10 s. Both stay available, but neither sees the other's
  writes, so reads are stale until hinted handoff catches up. At QUORUM or EACH_QUORUM, requests fail as Unavailable.
protocol: quorum-store
options:
  N: { eu: 3, us: 3 }
  R: LOCAL_QUORUM
  W: LOCAL_QUORUM
  ask: enoughForReads   # as in Cassandra: writes go to all replicas, reads to the closest R
nodes: { eu: 3, us: 3 }
duration: 22s
network: { latency: 500us..2ms, zones: { eu-us: 40ms } }
workload:
  from: 0s
  clients: 4
  at: { eu: 2, us: 2 }
  target: nearest
  rate: 50/s
  keys: { count: 20 }
  operations: { read: 70, write: 30 }
  until: 20s
faults:
  - { at: 5s, for: 10s, partition: [zone(eu), zone(us)] }
expect:
  invariants: true
  availability: "== 100%"
  converged: { within: 2s }
  linearizable: false
