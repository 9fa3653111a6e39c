version: 2
name: Nodes crash during an fsync
description: >-
  Nodes repeatedly crash in the middle of a sync. The disk keeps all of the pending writes, none of them, or a prefix.
  Each outcome is safe, because messages sent after `persist()` wait for the sync, so no other node relies on those
  writes yet.
protocol: raft
options: { electionTimeout: 100ms..200ms, heartbeat: 20ms }
nodes: 3
seed: 1
duration: 12s
network: { latency: 500us..3ms }
disk: { sync: 1ms..8ms, write: 20us }
workload:
  from: 0s
  clients: 4
  rate: 300/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 40, write: 50, cas: 10 }
  until: 10500ms
faults:
  - { name: sync completed, every: 500ms..900ms, between: [500ms, 10s], for: 50ms, crash: random, amid: sync, lose: nothing }
  - { name: sync lost, every: 500ms..900ms, between: [500ms, 10s], for: 50ms, crash: random, amid: sync, lose: unsynced }
  - { name: torn sync, every: 500ms..900ms, between: [500ms, 10s], for: 50ms, crash: leader, amid: sync, lose: torn }
expect:
  linearizable: true
  converged: { within: 1s }
  nodes.crashes: ">= 30"
