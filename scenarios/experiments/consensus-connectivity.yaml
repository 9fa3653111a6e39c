version: 2
name: Partial connectivity in five consensus protocols
description: >-
  Links fail while n1 leads, and clients still reach every node. In the star, the nodes reach only n3. In the stale
  star, n3 has also missed some entries, and n1 reaches no node. In the last case, only the link between n1 and n2
  fails. No node is preferred, because its attempts to take over would add outages.
protocol: raft
nodes: 5
duration: 6s
network: { latency: uniform(0.5ms 1.5ms), fifo: true }
workload: { clients: 5, rate: 30/s, keys: { count: 1000 }, operations: { write: 100 }, from: 400ms, until: 4s, timeout: 2s }
slices:
  broken: { between: [2s, 4s] }
experiment:
  repeat: 3
  cells:
    raft: { protocol: raft }
    raft pre-vote: { protocol: raft, options: { preVote: true, checkQuorum: true } }
    multi-paxos: { protocol: multi-paxos }
    viewstamped: { protocol: viewstamped }
    epaxos: { protocol: epaxos, workload.target: any }
    hotstuff: { protocol: hotstuff }
  vary:
    faults:
      star:
        - { name: n1 leads first, at: 0s, for: 350ms, skew: { nodes: [n2, n3, n4, n5], stopped: true, reset: false } }
        - { at: 1s, block: { from: [n1, n2, n4, n5], to: [n1, n2, n4, n5] } }
      stale star:
        - { name: n1 leads first, at: 0s, for: 350ms, skew: { nodes: [n2, n3, n4, n5], stopped: true, reset: false } }
        - { at: 900ms, block: { from: [n1, n3], to: [n1, n3] } }
        - { at: 1s, block: { from: [n1, n2, n4, n5], to: [n1, n2, n4, n5] } }
      one link:
        - { name: n1 leads first, at: 0s, for: 350ms, skew: { nodes: [n2, n3, n4, n5], stopped: true, reset: false } }
        - { at: 1s, block: { from: [n1, n2], to: [n1, n2] } }
  measure: [availability@broken, leader.changes]
