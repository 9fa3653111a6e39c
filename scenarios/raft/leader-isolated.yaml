version: 2
name: Leader failover during a network partition
description: >-
  In a five-node Raft cluster, the leader and one follower are partitioned from the rest for 5 seconds. They cannot
  commit anything, and checkQuorum makes the old leader step down. The other three elect a new leader within a few
  hundred milliseconds, and clients find it. When the partition heals the two nodes catch up, and pre-vote keeps them
  from disrupting the new leader.
protocol: raft
options:
  electionTimeout: 150ms..300ms
  preVote: true
  checkQuorum: true
nodes: 5
seed: 1
duration: 20s
network:
  latency: lognormal(1ms 8ms)
  loss: 0.1%
disk: { sync: lognormal(500us 5ms), write: 20us }
workload:
  clients: 3
  rate: 200/s
  keys: { count: 10, distribution: zipf(0.99) }
  operations: { read: 50, write: 40, cas: 10 }
  from: 1s
  until: 18s
faults:
  - { at: 5s, for: 5s, partition: [[leader, follower], rest] }
expect:
  invariants: true
  linearizable: true
  readYourWrites: true
  monotonicReads: true
  converged: { within: 1s }
  availability: ">= 99%"
  unavailable.longest: "< 1s"
  latency.p50: "< 20ms"
