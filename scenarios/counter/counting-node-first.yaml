version: 2
name: A rolling upgrade with the primary first stalls replication
description: >-
  The primary is upgraded first. The replicas still run version 1, so they drop its new messages and fall behind until
  they are upgraded too. No data is lost, because the primary periodically sends its full state.
protocol: counter
nodes: 3
duration: 8s
network: { latency: uniform(1ms 10ms), loss: 1% }
workload: { clients: 3, rate: 100/s, keys: { count: 2 }, until: 6s }
faults:
  - { at: 1s, for: 100ms, upgrade: n1, to: 2 }
  - { at: 3s, for: 100ms, upgrade: n2, to: 2 }
  - { at: 5s, for: 100ms, upgrade: n3, to: 2 }
expect:
  linearizable: true
  converged: { within: 1s }
  messages.dropped.unknown: "> 0"
