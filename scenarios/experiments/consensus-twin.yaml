version: 1
name: One twin against five consensus protocols
description: >-
  One of five nodes runs twice, and a partition puts one instance on each side. Both sides then have a majority, so the
  protocols that tolerate only crashes accept conflicting writes. HotStuff needs four of the five nodes, and waits until
  the partition ends.
protocol: raft
nodes: 5
duration: 2500ms
network: { latency: uniform(0.5ms 1.5ms) }
workload: { clients: 2, rate: 20/s, keys: { count: 1 }, timeout: 2s, from: 400ms, until: 2s }
faults:
  - { at: 0s, twin: n1 }
  - { at: 0s, for: 1800ms, partition: [[n1, n2, n3, c1], [n1-twin, n4, n5, c2]] }
expect: { invariants: off }
experiment:
  repeat: 5
  cells:
    raft: { protocol: raft }
    multi-paxos: { protocol: multi-paxos }
    viewstamped: { protocol: viewstamped }
    epaxos: { protocol: epaxos, workload.target: any }
    hotstuff: { protocol: hotstuff }
  measure: [linearizable, twins.equivocations]
