version: 2
name: Discarding corrupt disks on a majority loses committed writes
description: >-
  Three of five disks are corrupted. All nodes lose power, and those three restart first. They detect the damage by
  checksum and start with empty disks (`recovery: discard`). As a majority, they elect a leader that has none of the
  committed entries. The scenario expects an invariant violation.
protocol: raft
options: { recovery: discard }
nodes: 5
seed: 1
duration: 8s
network: { latency: lognormal(1ms 5ms) }
disk: { sync: lognormal(500us 5ms), write: 20us }
workload:
  clients: 3
  rate: 60/s
  keys: { count: 4, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 7s
faults:
  - { name: disk corruption, at: 3s, bitrot: [n1, n2, n3] }
  - { name: power failure, at: 4s, for: 500ms, crash: [n1, n2, n3] }
  - { name: power failure, at: 4s, for: 2s, crash: [n4, n5] }
expect:
  invariants: false
  linearizable: false
