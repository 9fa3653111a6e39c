# Run the sweep:  splitbrain sweep crdt/what-removals-leave
version: 2
name: Tombstone growth in OR-Set and ORSWOT
description: >-
  Clients repeatedly add and remove elements of one set. OR-Set keeps a tombstone for every removed element, so its
  state grows even if the set stays small. ORSWOT keeps a version vector instead, with one entry per replica. The sweep
  compares the number of stored tags and the bytes sent.
protocol: crdt-or-set
nodes: 3
duration: 22s
network: { latency: lognormal(2ms 10ms) }
workload:
  from: 0s
  clients: 4
  rate: 50/s
  keys: { count: 1 }
  operations: { read: 40, add: 30, remove: 30 }
  until: 20s
expect:
  invariants: true
  converged: { within: 1s }
experiment:
  repeat: 5
  vary:
    protocol: [crdt-or-set, crdt-orswot]
  measure: [set.tags.last, bytes.perOperation]
