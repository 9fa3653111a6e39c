# Table and plots:     splitbrain sweep experiments/what-consistency-costs
# One of the two:      splitbrain view experiments/what-consistency-costs --set experiment.cell=register
version: 2
name: What consistency costs during a partition
description: >-
  Raft and a last-write-wins register get the same workload and the same network partition. Raft stays linearizable, but
  clients on the minority side wait until the partition heals. The register responds to every client at once, but serves
  stale reads and can lose writes.
protocol: raft
nodes: 5
duration: 12s
network: { latency: lognormal(2ms 10ms) }
workload: { clients: 5, rate: 50/s, keys: { count: 5 }, operations: { read: 50, write: 50 }, target: sticky, from: 1s, until: 10s }
faults:
  - { at: 3s, for: 4s, partition: [[n1, n2, c1, c2], rest], name: network split }
experiment:
  repeat: 20
  cells:
    raft: { protocol: raft }
    register: { protocol: lww-register }
  measure: [linearizable, sequential, monotonicReads, staleness.share, writes.lost, availability, unavailable.worstClient, latency.p50, latency.p99, messages.perOperation]
  plot: { cdf: unavailable.worstClient }
