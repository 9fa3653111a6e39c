version: 2
name: Hedged reads cut tail latency
description: >-
  Nodes pause for 40 to 120 ms at random, as in garbage collection, which pushes the 99th percentile of reads above 80
  ms. A read that takes longer than 12 ms is also sent to a second node, and the first response wins (Dean and Barroso,
  “The tail at scale”, CACM 2013). The 99th percentile drops to about 20 ms, for about 7% more requests.
protocol: lww-register
options: { gossipPeriod: 100ms }
nodes: 5
seed: 1
duration: 12s
network: { latency: lognormal(1ms 5ms) }
workload:
  clients: 10
  rate: 500/s
  keys: { count: 20, distribution: uniform }
  operations: { read: 90, write: 10 }
  hedge: { after: 12ms, operations: [read] }
  from: 1s
  until: 11s
faults:
  - { name: garbage collection pause, every: 100ms..300ms, between: [1s, 11s], for: 40ms..120ms, pause: random }
expect:
  invariants: true
  latency.read.p99: "< 25ms"
  operations.hedges: "< 500"
