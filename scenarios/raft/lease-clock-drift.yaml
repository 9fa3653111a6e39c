version: 2
name: Clock drift breaks lease reads
description: >-
  With `reads: lease`, a leader serves reads without contacting its followers for almost an election timeout after they
  acknowledged a heartbeat (dissertation §6.4.1). That assumes bounded clock drift. Here the leader's clock runs at half
  speed, so after a partition its lease outlasts the election of a new leader, and it returns stale values.
  The scenario expects this violation. The history is linearizable with `reads: readIndex`, or without the drift.
protocol: raft
options: { reads: lease, electionTimeout: 500ms..600ms, heartbeat: 20ms }
nodes: 3
duration: 5s
network: { latency: uniform(1ms 5ms) }
workload: { clients: 4, rate: 60/s, keys: { count: 1 }, operations: { read: 1, write: 1 }, target: any, from: 1s, until: 4500ms }
faults:
  - { name: slow clock, at: 1500ms, for: 3s, skew: { nodes: leader, drift: -500000ppm, reset: false } }
  - { at: 2s, for: 2s, partition: [leader, rest] }
expect:
  invariants: true
  linearizable: false
