version: 2
name: Tail latency of five consensus protocols on five continents
description: >-
  Each continent has one node and one client, and the leader is in the US. EPaxos has the lowest median, but writes to a
  hot key wait for chains of dependencies. All timeouts are too long to fire. The latencies are half of the round trips
  that the fantoch project measured between Google Cloud regions, without jitter.
protocol: raft
nodes: { us: 1, brazil: 1, belgium: 1, japan: 1, australia: 1 }
duration: 10s
disk: { sync: 0s }
network:
  fifo: true
  latency: 0s
  zones:
    us-brazil: 59ms
    us-belgium: 46ms
    us-japan: 78ms
    us-australia: 99ms
    brazil-belgium: 105ms
    brazil-japan: 130ms
    brazil-australia: 151ms
    belgium-japan: 115ms
    belgium-australia: 138ms
    japan-australia: 57ms
workload:
  clients: 5
  at: { us: 1, brazil: 1, belgium: 1, japan: 1, australia: 1 }
  rate: 150/s
  keys: { count: 10000 }
  operations: { write: 100 }
  from: 500ms
  warmup: 1s
  until: 7500ms
experiment:
  repeat: 2
  percentiles: pooled
  cells:
    raft:
      protocol: raft
      options: { preferredLeader: us, electionTimeout: 2s..4s, heartbeat: 500ms }
      workload.retry.after: 3s
    multi-paxos:
      protocol: multi-paxos
      options: { preferredLeader: us, electionTimeout: 2s..4s, heartbeat: 500ms }
      workload.retry.after: 3s
    viewstamped:
      protocol: viewstamped
      options: { preferredLeader: us, viewChangeTimeout: 2s..4s, heartbeat: 500ms }
      workload.retry.after: 3s
    epaxos:
      protocol: epaxos
      options: { recoveryTimeout: 2s..4s, retransmitTimeout: 500ms, heartbeat: 500ms }
      workload.target: nearest
      workload.retry.after: 3s
    hotstuff:
      protocol: hotstuff
      options: { preferredLeader: us, viewTimeout: 2s, clientTimeout: 3s, heartbeat: 500ms }
  vary:
    workload.keys.distribution: { 0%: uniform, 25%: hotspot(0.01% 25%) }
  measure: [latency.p50, latency.p99]
  plot: { bars: latency.p99 }
