version: 2
name: Session guarantees under random faults
description: >-
  Each seed injects different random faults into a Cassandra-style store with replication factor 3, reads at ONE and
  writes at QUORUM. Every acknowledged write must be on a quorum, deleted data must stay deleted, and all four session
  guarantees must hold. After the faults, hinted handoff, read repair and anti-entropy must make the replicas converge.
protocol: quorum-store
options: { R: 1, readYourWrites: true, monotonicReads: true, monotonicWrites: true, writesFollowReads: true, grace: 12s }
nodes: 6
duration: 16s
network: { latency: lognormal(1ms 20ms), loss: 1%, duplicate: 1% }
disk: { sync: lognormal(1ms 10ms) }
workload: { clients: 4, rate: 100/s, keys: { count: 12 }, operations: { read: 50, write: 40, delete: 10 }, from: 1s, until: 11s }
faults:
  - random: { intensity: 40%, phases: true }
expect:
  invariants: true
  readYourWrites: true
  monotonicReads: true
  monotonicWrites: true
  writesFollowReads: true
  progress: { within: 2s }
  converged: { within: 5s }
