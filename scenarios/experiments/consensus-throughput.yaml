version: 1
name: Latency against throughput for five consensus protocols
description: >-
  Five nodes each need 200 µs to process a message, and more and more clients write without a pause. A leader saturates
  first, because it receives every request and every acknowledgement. EPaxos spreads that work over all nodes, and
  HotStuff shares each round of votes among all commands in a block.
protocol: raft
nodes: 5
duration: 1200ms
network: { latency: uniform(0.4ms 0.6ms) }
cpu: { perMessage: 200us }
workload:
  clients: 1
  think: 0s
  keys: { count: 10000 }
  operations: { write: 100 }
  from: 500ms
  warmup: 100ms
  until: 1s
experiment:
  repeat: 2
  cells:
    raft: { protocol: raft }
    multi-paxos: { protocol: multi-paxos }
    viewstamped: { protocol: viewstamped }
    epaxos: { protocol: epaxos, workload.target: any }
    hotstuff: { protocol: hotstuff }
  vary:
    workload.clients: [1, 4, 16, 64]
  measure: [operations.perSecond, latency.p50]
  plot: { line: latency.p50, against: operations.perSecond, by: [workload.clients, cell] }
