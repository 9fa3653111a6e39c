version: 2
name: A leader with a throttled CPU is deposed
description: >-
  Each message costs 200 µs of CPU time on average. While the leader's CPU is ten times slower, its inbox fills, latency
  rises and messages are shed. Its heartbeats wait in the same queue, so the followers time out and elect another
  leader, although no node has crashed.
protocol: raft
nodes: 5
seed: 1
duration: 12s
network: { latency: 500us..1500us }
disk: { sync: 500us, write: 20us }
cpu: { perMessage: exponential(200us), inbox: 200 }
workload:
  clients: 4
  rate: 300/s
  keys: { count: 10, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 10s
faults:
  - { name: CPU throttling, at: 3s, for: 3s, slowCpu: { nodes: leader, by: 10 } }
expect:
  linearizable: true
  converged: { within: 1s }
  inbox.max: "== 200"
  messages.shed: "> 0"
  leader.changes: ">= 2"
  latency.p50: "< 20ms"
