version: 2
name: Session guarantees hold for clients that switch nodes
description: >-
  Clients send each request to a random node, and the cluster is partitioned for 3 seconds. Each request carries a
  session token, and a node that is behind the token redirects the client. All four session guarantees hold, although
  the store is not linearizable.
protocol: crdt-lww-register
options: { readYourWrites: true, monotonicReads: true, monotonicWrites: true, writesFollowReads: true }
nodes: 4
seed: 1
duration: 12s
network: { latency: lognormal(1ms 8ms) }
workload:
  from: 0s
  clients: 4
  rate: 60/s
  keys: { count: 3 }
  until: 10s
faults:
  - { name: the cluster is partitioned in half, at: 3s, for: 3s, partition: [[n1, n2], rest] }
expect:
  invariants: true
  linearizable: false
  readYourWrites: true
  monotonicReads: true
  monotonicWrites: true
  writesFollowReads: true
  converged: { within: 1s }
