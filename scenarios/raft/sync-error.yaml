version: 2
name: Stopping on a failed fsync keeps acknowledged writes safe
description: >-
  Syncs fail on the leader for 1 second, and later on a minority of the nodes. Their kernels mark the failed pages
  clean, as ext4 and XFS do, so a retry would report success without writing. Each node therefore stops at the first
  error and recovers from what is on disk. No acknowledged write is lost, even when all nodes lose power.
protocol: raft
nodes: 5
seed: 1
duration: 10s
network: { latency: lognormal(1ms 5ms) }
disk: { sync: lognormal(500us 5ms), write: 20us }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 4, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 9s
faults:
  - { at: 2s, for: 1s, diskError: leader, pages: clean }
  - { at: 4s, for: 2s, diskError: minority, pages: clean }
  - { name: power failure, at: 5s, for: 300ms, crash: all }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 90%"
