version: 2
name: Disks that acknowledge fsync without writing lose committed entries
description: >-
  The disks of a majority report successful syncs but write nothing, as faulty firmware can. Clients receive
  acknowledgements for entries that exist only in memory, and then the power fails. Checksums do not help, because the
  stale data on disk is intact. The scenario expects an invariant violation.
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
  - { name: phantom writes, at: 2s, for: 1500ms, lostWrite: [n1, n2, n3] }
  - { name: power failure, at: 3s, for: 200ms, crash: [n1, n2, n3] }
  - { name: power failure, at: 3s, for: 1s, crash: [n4, n5] }
expect:
  invariants: false
