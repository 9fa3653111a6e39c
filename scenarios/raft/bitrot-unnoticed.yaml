version: 2
name: Silent disk corruption makes a follower diverge
description: >-
  Bits flip on the disk of a follower that has no checksums. After a restart it loads the corrupted log and applies an
  entry that differs from the other nodes'. Raft assumes that a disk returns what was written. The scenario expects an
  invariant violation.
protocol: raft
nodes: 5
seed: 1
duration: 6s
network: { latency: lognormal(1ms 5ms) }
disk: { sync: lognormal(500us 5ms), write: 20us }
workload:
  clients: 2
  rate: 60/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 5s
faults:
  - { name: disk corruption, at: 3s, bitrot: n2, bytes: 3, detected: false }
  - { at: 3500ms, restart: n2 }
expect:
  invariants: false
