version: 2
name: Restarting nodes with empty disks loses committed writes
description: >-
  A node loses its disk and restarts under its old name, so it has forgotten its votes and the entries it acknowledged.
  Then the same happens to a majority at once, which elects a leader with an empty log. A node with a new disk must join
  as a new member. The scenario expects an invariant violation.
protocol: raft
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
  - { name: disk replacement, at: 3s, for: 200ms, crash: n1, lose: disk }
  - { name: power failure, at: 4s, for: 500ms, crash: [n1, n2, n3], lose: disk }
  - { name: power failure, at: 4s, for: 2s, crash: [n4, n5], lose: nothing }
expect:
  invariants: false
  linearizable: false
