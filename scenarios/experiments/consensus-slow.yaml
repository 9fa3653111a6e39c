version: 2
name: One slow replica in five consensus protocols
description: >-
  One node's messages to and from its peers take 40 ms longer, too little for a timeout. A slow leader delays every
  write, and a slow follower none. EPaxos has no leader, but writes that conflict with those of the slow node wait for
  it.
protocol: raft
nodes: 5
duration: 3s
network: { latency: uniform(0.5ms 1.5ms), fifo: true }
workload: { clients: 5, rate: 100/s, keys: { count: 1000 }, operations: { write: 100 }, from: 400ms, until: 2s }
experiment:
  repeat: 2
  cells:
    raft: { protocol: raft, options: { preferredLeader: n1 } }
    multi-paxos: { protocol: multi-paxos, options: { preferredLeader: n1 } }
    viewstamped: { protocol: viewstamped, options: { preferredLeader: n1 } }
    epaxos: { protocol: epaxos, workload.target: any }
    hotstuff: { protocol: hotstuff, options: { preferredLeader: n1 } }
  vary:
    faults:
      none: []
      leader: [{ at: 300ms, slow: { nodes: n1, by: 40ms } }]
      follower: [{ at: 300ms, slow: { nodes: n5, by: 40ms } }]
    workload.keys.count: [1000, 1]
  measure: [latency.p50]
