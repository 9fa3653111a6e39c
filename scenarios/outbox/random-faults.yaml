version: 2
name: A transactional outbox under random faults
description: >-
  The database and the consumer crash and are partitioned at random. Every committed change must reach the consumer in
  commit order and take effect exactly once, so that both converge.
protocol: outbox
nodes: 3
duration: 18s
network: { latency: lognormal(2ms 10ms), loss: 0.5% }
workload: { clients: 4, rate: 60/s, keys: { count: 5 }, until: 15s }
faults:
  - { between: [1s, 12s], random: { intensity: 40% } }
expect:
  linearizable: true
  converged: { within: 2s }
