version: 2
name: Latency against throughput for five consensus protocols
description: >-
  Five nodes each need 200 µs to process a message, and more and more clients write without a pause. Each protocol runs
  with one command per proposal, and with batches of up to 64. A leader saturates first, because it receives every
  request and every acknowledgement. Batches save acknowledgements, and EPaxos spreads the work over all nodes.
protocol: raft
nodes: 5
duration: 1200ms
network: { latency: uniform(0.4ms 0.6ms), fifo: true }
cpu: { perMessage: 200us }
workload:
  clients: 1
  think: 0s
  keys: { count: 10000 }
  operations: { write: 100 }
  from: 100ms
  warmup: 300ms
  until: 900ms
experiment:
  repeat: 1
  cells:
    raft: { protocol: raft, options: { preferredLeader: n1 } }
    raft batched: { protocol: raft, options: { preferredLeader: n1, replication: batched } }
    multi-paxos: { protocol: multi-paxos, options: { preferredLeader: n1 } }
    multi-paxos batched: { protocol: multi-paxos, options: { preferredLeader: n1, replication: batched } }
    viewstamped: { protocol: viewstamped, options: { preferredLeader: n1 } }
    viewstamped batched: { protocol: viewstamped, options: { preferredLeader: n1, replication: batched } }
    epaxos: { protocol: epaxos, workload.target: any }
    epaxos batched: { protocol: epaxos, options: { replication: batched }, workload.target: any }
    hotstuff: { protocol: hotstuff, options: { preferredLeader: n1, maxCommands: 1, clientTimeout: 1s } }
    hotstuff batched: { protocol: hotstuff, options: { preferredLeader: n1, maxCommands: 64 } }
  vary:
    workload.clients: [1, 16, 64]
  measure: [operations.perSecond, latency.p50]
  plot: { line: latency.p50, against: operations.perSecond, by: [workload.clients, cell] }
