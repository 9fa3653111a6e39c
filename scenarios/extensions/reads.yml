version: 2
name: Linearizable reads in three regions
description: The leader's region, us-east-1, loses its node for 4 s. Clients stay up in all three regions.
protocol: raft
duration: 11s
network: { regions: aws }
nodes: { us-east-1: 1, us-west-2: 1, eu-west-1: 1 }
options: { preferredLeader: us-east-1, electionTimeout: 500ms..1s, heartbeat: 100ms, preVote: true, checkQuorum: true }
workload:
  clients: 3
  at: { us-east-1: 1, us-west-2: 1, eu-west-1: 1 }
  rate: 60/s
  keys: 100
  operations: { read: 9, write: 1 }
  from: 2s
  warmup: 1s
faults: [{ name: us-east-1 is down, at: 5s..5100ms, for: 4s, crash: zone(us-east-1) }]
experiment:
  repeat: 20
  cells:
    Raft: { protocol: raft }
    Raft lease: { options.reads: lease }
    LeaseGuard: { protocol: ./leaseguard.ts, options.lease: 2s }
    Quorum reads: { protocol: ./quorum-reads.ts, workload.target: nearest }
  measure:
    - latency.read.p50@before
    - latency.write.p50@before
    - unavailable.reads
    - unavailable.writes
    - messages.perOperation
    - linearizable
