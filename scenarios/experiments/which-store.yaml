# Table and plots:     splitbrain sweep experiments/which-store
# One of the stores:   splitbrain view experiments/which-store --set experiment.cell=chain
version: 2
name: Seven replicated stores compared
description: >-
  Raft, chain replication, a Cassandra-style quorum store at three consistency levels, and two last-write-wins registers
  each run one server in each of three regions. First one region is partitioned together with its clients, then another
  loses power. The chain also has a controller in each region, and its reads go through the controllers to confirm that
  the tail is still current, so they are slower than in the paper. In the quorum store, R replicas respond to a read and
  W to a write.
protocol: raft
duration: 16s
network: { latency: lognormal(500us 2ms), zones: { eu-us: 40ms, eu-asia: 70ms, us-asia: 60ms } }
disk: { sync: lognormal(500us 5ms) }
clocks: { offset: -20ms..20ms }
workload:
  clients: 6
  at: { eu: 2, us: 2, asia: 2 }
  rate: 60/s
  keys: { count: 10 }
  operations: { read: 70, write: 30 }
  from: 1s
  until: 13s
  final: { after: 1s }
faults:
  - { at: 3s, for: 3s, partition: [[zone(asia)], rest], name: WAN failure in asia }
  - { at: 8s, for: 2s, crash: zone(us), name: power failure in us }
cost: { perNodeHour: 0.1, perMillionSyncs: 0.02, perGBAcrossRegions: 0.02 }
experiment:
  repeat: 10
  cells:   # All clients retry after 600 ms, which is longer than a healthy response takes.
    raft: { protocol: raft, nodes: { eu: 1, us: 1, asia: 1 }, workload.target: nearest, workload.retry.after: 600ms }
    chain: { protocol: chain, options: { patience: 600ms }, roles: { server: { eu: 1, us: 1, asia: 1 }, controller: { eu: 1, us: 1, asia: 1 } } }
    "R2 W2": { protocol: quorum-store, options: { R: "2", W: "2" }, nodes: { eu: 1, us: 1, asia: 1 }, workload.target: nearest, workload.retry.after: 600ms }
    "R3 W1": { protocol: quorum-store, options: { R: "3", W: "1" }, nodes: { eu: 1, us: 1, asia: 1 }, workload.target: nearest, workload.retry.after: 600ms }
    "R1 W1": { protocol: quorum-store, options: { R: "1", W: "1" }, nodes: { eu: 1, us: 1, asia: 1 }, workload.target: nearest, workload.retry.after: 600ms }
    register: { protocol: lww-register, nodes: { eu: 1, us: 1, asia: 1 }, workload.target: nearest, workload.retry.after: 600ms }
    CRDT: { protocol: crdt-lww-register, nodes: { eu: 1, us: 1, asia: 1 }, workload.target: nearest, workload.retry.after: 600ms }
  measure: [linearizable, sequential, causalConvergence, monotonicReads, eventual, availability, unavailable.reads, unavailable.writes, unavailable.worstClient, latency.read.p50, latency.read.p99, latency.write.p50, latency.write.p99, staleness.share, writes.lost, messages.perOperation, bytes.perOperation, syncs.perOperation, cost.perMillionOperations]
