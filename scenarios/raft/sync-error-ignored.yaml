version: 2
name: Retrying a failed fsync loses committed writes (fsyncgate)
description: >-
  The mutant retries a failed sync instead of stopping. The retry succeeds without writing anything, because the kernel
  has marked the failed pages clean. PostgreSQL did this until 2018. The leader commits and acknowledges entries that
  are not on a majority of disks, and then the power fails. The scenario expects an invariant violation.
protocol: raft
options: { mutant: sync-error-ignored }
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
  - { name: fsync errors, at: 2s, for: 1500ms, diskError: [n1, n2, n3], pages: clean }
  - { name: power failure, at: 3s, for: 200ms, crash: [n1, n2, n3] }
  - { name: power failure, at: 3s, for: 1s, crash: [n4, n5] }
expect:
  invariants: false
