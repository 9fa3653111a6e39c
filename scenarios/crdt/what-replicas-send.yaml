# Run the sweep:  splitbrain sweep crdt/what-replicas-send
version: 2
name: The cost of state-based, delta and operation-based replication
description: >-
  The sweep replicates the same OR-Set in three ways. State-based replication periodically sends the whole set, so
  messages grow with it. Delta replication sends only the changes that a peer has not acknowledged. Operation-based
  replication broadcasts each update immediately, which converges faster but sends more messages.
protocol: crdt-or-set
nodes: 5
duration: 12s
network: { latency: lognormal(2ms 10ms), loss: 1% }
workload:
  from: 0s
  clients: 4
  rate: 50/s
  keys: { count: 5 }
  operations: { read: 50, add: 35, remove: 15 }
  until: 10s
expect:
  invariants: true
  converged: { within: 1s }
experiment:
  repeat: 10
  vary:
    options.by: [state, delta, operation]
  measure: [bytes.perOperation, messages.perOperation, syncs.perOperation, convergence.time]
