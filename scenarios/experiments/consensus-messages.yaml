version: 2
name: Messages against cluster size for five consensus protocols
description: >-
  One client writes without a pause, so nothing is batched. Every protocol's cost grows linearly with the cluster. For
  each other node, a leader needs two messages per write, EPaxos three, and HotStuff eight. The counts include
  heartbeats, and for HotStuff the client's messages to and from every replica.
protocol: raft
nodes: 4
duration: 1200ms
network: { latency: 1ms, fifo: true }
workload: { clients: 1, think: 0s, keys: { count: 1000 }, operations: { write: 100 }, from: 500ms, until: 1s }
experiment:
  repeat: 1
  cells:
    raft: { protocol: raft, options: { preferredLeader: n1 } }
    multi-paxos: { protocol: multi-paxos, options: { preferredLeader: n1 } }
    viewstamped: { protocol: viewstamped, options: { preferredLeader: n1 } }
    epaxos: { protocol: epaxos, workload.target: any }
    hotstuff: { protocol: hotstuff, options: { preferredLeader: n1 } }
  vary:
    nodes: [4, 7, 10, 13]
  measure: [messages.perOperation]
  plot: { line: messages.perOperation, by: [nodes, cell] }
