version: 2
name: A rolling upgrade with replicas first drops no messages
description: >-
  A counter is upgraded while clients increment it. The replicas go first, because version 2 accepts the messages of
  both versions. The primary goes last, and migrates its data on restart. No node receives a message that it does not
  understand.
protocol: counter
nodes: 3
duration: 8s
network: { latency: uniform(1ms 10ms), loss: 1% }
workload: { clients: 3, rate: 100/s, keys: { count: 2 }, until: 6s }
faults:
  - { at: 1s, for: 100ms, upgrade: n3, to: 2 }
  - { at: 2s, for: 100ms, upgrade: n2, to: 2 }
  - { at: 3s, for: 100ms, upgrade: n1, to: 2 }
expect:
  linearizable: true
  converged: { within: 1s }
  messages.dropped.unknown: "== 0"
