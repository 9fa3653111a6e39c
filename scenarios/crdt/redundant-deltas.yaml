# Run the sweep:  splitbrain sweep crdt/redundant-deltas
version: 2
name: Classic deltas cost as much as full states
description: >-
  Five replicas add to one set in every gossip round. The classic delta algorithm forwards a whole received group if any
  part of it was new, so the groups grow until each holds most of the set. Forwarding only the new part keeps the cost
  of an operation constant. Enes et al. report the same in "Efficient synchronization of state-based CRDTs". The option
  `forward` has no effect on full states.
protocol: crdt-g-set
nodes: 5
duration: 12s
workload:
  from: 0s
  clients: 4
  rate: 50/s
  keys: { count: 1 }
  operations: { add: 1 }
  until: 10s
expect:
  invariants: true
  converged: { within: 1s }
experiment:
  repeat: 3
  vary:
    options.by: [delta, state]
    options.forward: [new, all]
    workload.until: [5s, 10s]
  measure: [bytes.perOperation, messages.perOperation, convergence.time]
