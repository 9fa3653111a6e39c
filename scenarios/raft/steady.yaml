version: 2
name: Raft without faults
description: >-
  Five nodes on a fast, reliable network elect one leader and then serve 2,000 operations per second. This is the
  baseline for latency and for messages and disk syncs per operation.
protocol: raft
nodes: 5
seed: 1
duration: 5s
network: { latency: uniform(500us 1500us) }
disk: { sync: uniform(200us 600us), write: 10us }
workload:
  clients: 10
  rate: 2000/s
  keys: { count: 100, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 4s
expect:
  invariants: true
  linearizable: true
  converged: { within: 500ms }
  availability: ">= 99.9%"
  latency.p99: "< 20ms"
