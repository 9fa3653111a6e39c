# Table and plots:     splitbrain sweep experiments/five-regions
# One of the stores:   splitbrain view experiments/five-regions --set experiment.cell=gossip
version: 2
name: Raft, quorums and gossip in five regions, through a partition
description: >-
  Each store has one node in each of five regions, and each region has its own clients. For eight seconds, Asia and
  Australia are partitioned from the other three. Raft and the quorum store then serve only the majority, and return no
  stale reads. The gossip register serves every client locally, and its reads become seconds stale.
protocol: raft
nodes: { us: 1, eu: 1, sa: 1, asia: 1, au: 1 }
duration: 32s
network:
  latency: lognormal(500us 2ms)
  zones:   # one way
    us-eu: 38ms..42ms
    us-sa: 58ms..62ms
    us-asia: 73ms..77ms
    us-au: 98ms..102ms
    eu-sa: 93ms..97ms
    eu-asia: 108ms..112ms
    eu-au: 138ms..142ms
    sa-asia: 128ms..132ms
    sa-au: 153ms..157ms
    asia-au: 53ms..57ms
workload:
  clients: 10
  at: { us: 2, eu: 2, sa: 2, asia: 2, au: 2 }
  target: nearest
  rate: 40/s
  keys: { count: 20 }
  operations: { read: 70, write: 30 }
  timeout: 2s
  retry: { after: 1s }
  from: 4s
  until: 29s
faults:
  - { at: 12s, for: 8s, partition: [[zone(asia), zone(au)], rest], name: Pacific partition }
slices:   # The gaps leave out operations that straddle the start or the end of the partition.
  before: { between: [4s, 11s] }
  during: { between: [12s, 18s] }
  after: { between: [22s, 29s] }
experiment:
  repeat: 10
  cells:
    raft: { protocol: raft, options: { electionTimeout: 1s..2s, heartbeat: 100ms, preVote: true } }
    quorum: { protocol: quorum-store, options: { N: 5, R: "3", W: "3" } }
    gossip: { protocol: lww-register }
  measure: [linearizable, availability, latency.p50, staleness.share, staleness.time.max, writes.discarded]
  slices: [before, during, during.eu, during.asia, after]
  percentiles: pooled
