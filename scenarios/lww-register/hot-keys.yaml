version: 2
name: Hot keys make stale reads common
description: >-
  10% of the keys get 90% of the operations. A write reaches the other nodes with the next gossip round, so a frequently
  written key is nearly always stale somewhere. About 40% of reads are stale, compared with about 8% when all keys are
  equally popular.
protocol: lww-register
options: { gossipPeriod: 200ms }
nodes: 5
seed: 1
duration: 8s
network: { latency: lognormal(1ms 5ms) }
workload:
  clients: 10
  rate: 500/s
  keys: { count: 100, distribution: hotspot(10% 90%) }
  values: { size: 100B..1KiB }
  operations: { read: 70, write: 25, cas: 5 }
  from: 1s
  until: 6s
expect:
  invariants: true
  staleness.share: "> 30%"
  converged: { within: 1s }
