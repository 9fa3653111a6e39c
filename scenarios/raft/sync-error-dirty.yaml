version: 2
name: Retrying a failed fsync is harmless if the kernel keeps the pages dirty
description: >-
  The mutant of raft/sync-error-ignored retries a failed sync, but here the kernel keeps the pages dirty, so a
  successful retry does write them. The same power failure loses nothing. Whether the bug appears depends on the file
  system (Rebello et al., USENIX ATC 2020), so it can pass tests and still fail in production.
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
  - { name: fsync errors, at: 2s, for: 1500ms, diskError: [n1, n2, n3], pages: dirty }
  - { name: power failure, at: 3s, for: 200ms, crash: [n1, n2, n3] }
  - { name: power failure, at: 3s, for: 1s, crash: [n4, n5] }
expect:
  linearizable: true
  converged: { within: 1s }
  disk.errors: ">= 10"
  disk.damaged: "== 0"
