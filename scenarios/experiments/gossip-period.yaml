version: 2
name: "Gossip period and fanout: staleness against message cost"
description: >-
  Last-write-wins registers replicate by gossip. A shorter gossip period or a larger fanout means fewer stale reads, but
  more messages per operation. This sweep plots the trade-off.
protocol: lww-register
nodes: 5
seed: 1
duration: 8s
network: { latency: lognormal(2ms 20ms) }
workload:
  clients: 5
  rate: 100/s
  keys: { count: 10, distribution: zipf(0.99) }
  operations: { read: 80, write: 20 }
  from: 500ms
  until: 5s
experiment:
  repeat: 20
  vary:
    options.gossipPeriod: [10ms, 20ms, 50ms, 100ms, 200ms, 500ms]
    options.fanout: [1, 2, 4]
  measure: [staleness.share, staleness.time.p99, messages.perOperation]
  plot:
    - { line: staleness.share, by: [options.gossipPeriod, options.fanout], x: log }
    - { line: messages.perOperation, by: [options.gossipPeriod, options.fanout], x: log, y: log }
    - { heat: staleness.time.p99, by: [options.gossipPeriod, options.fanout], y: log }
expect:
  converged: { within: 3s }
