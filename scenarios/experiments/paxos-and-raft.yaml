version: 2
name: Multi-Paxos and Raft across three regions
description: >-
  Five nodes run in three regions, and the clients are next to the first leader. With majority quorums, Multi-Paxos and
  Raft need the same round trip to a second region for each write. A phase 2 quorum of two commits inside one region.
  The price shows when that region fails: a phase 1 quorum of four is out of reach until it returns.
protocol: raft
nodes: { eu: 2, us: 2, ap: 1 }
duration: 9s
network:
  latency: uniform(0.5ms 1.5ms)
  zones: { eu-us: uniform(18ms 22ms), eu-ap: uniform(38ms 42ms), us-ap: uniform(28ms 32ms) }
workload: { clients: 3, at: { eu: 3 }, rate: 40/s, operations: { write: 100 }, target: leader, from: 1s, until: 8s }
faults:
  - { name: only eu starts the first election, at: 0s, for: 900ms, skew: { nodes: [zone(us), zone(ap)], stopped: true, reset: false } }
  - { name: eu fails, at: 5s, for: 2s, crash: [eu-1, eu-2] }
experiment:
  repeat: 10
  cells:
    raft: { protocol: raft }
    paxos: { protocol: multi-paxos }
    paxos-thrifty: { protocol: multi-paxos, options.thrifty: true }
    paxos-4-2: { protocol: multi-paxos, options.phase2Quorum: 2 }
  measure: [linearizable, latency.p50, messages.perOperation, unavailable.longest, availability]
  plot: { cdf: latency.p50 }
