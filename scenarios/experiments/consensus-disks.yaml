version: 2
name: Slow disks under five consensus protocols
description: >-
  A sync takes 10 ms and a message 1 ms, and one write is in progress at a time. A node that sends its proposal while it
  syncs saves one sync in each round. Viewstamped Replication keeps its log in memory.
protocol: raft
nodes: 5
duration: 2s
network: { latency: 1ms, fifo: true }
disk: { sync: 10ms }
workload: { clients: 1, think: 30ms, keys: { count: 1000 }, operations: { write: 100 }, from: 100ms, until: 1800ms }
experiment:
  repeat: 1
  cells:
    raft: { protocol: raft, options: { preferredLeader: n1 } }
    raft parallel: { protocol: raft, options: { preferredLeader: n1, parallelSync: true } }
    multi-paxos: { protocol: multi-paxos, options: { preferredLeader: n1 } }
    multi-paxos parallel: { protocol: multi-paxos, options: { preferredLeader: n1, parallelSync: true } }
    viewstamped: { protocol: viewstamped, options: { preferredLeader: n1 } }
    epaxos: { protocol: epaxos, workload.target: any }
    epaxos parallel: { protocol: epaxos, options: { parallelSync: true }, workload.target: any }
    hotstuff: { protocol: hotstuff, options: { preferredLeader: n1 } }
    hotstuff parallel: { protocol: hotstuff, options: { preferredLeader: n1, parallelSync: true } }
  measure: [latency.p50]
