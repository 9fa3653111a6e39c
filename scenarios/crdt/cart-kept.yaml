# With a last-writer-wins cart:  splitbrain run crdt/cart-lost
version: 2
name: An OR-Set cart keeps concurrent additions
description: >-
  Two clients share a shopping cart through two data centres, which are partitioned for one second. One client adds an
  item. The other removes the existing item and adds another. After the merge, the observed-remove set contains both new
  items, and the removed item stays removed.
protocol: crdt-or-set
nodes: [eu, us]
seed: 1
duration: 5s
network: { latency: 40ms }
workload:
  clients: 2
  retry: false                      # a retried add is applied again, and a remove may have seen only one of the two
  script:
    - { at: 100ms, client: c1, add: cart, to: eu }
    - { at: 800ms, client: c2, read: cart, to: us }
    - { at: 1200ms, client: c1, add: cart, to: eu }
    - { at: 1400ms, client: c2, remove: cart, to: us }
    - { at: 1600ms, client: c2, add: cart, to: us }
  until: 2s
  final: { after: 1s }
faults:
  - { name: the data centres are partitioned, at: 1s, for: 1s, partition: [eu, us] }
expect:
  invariants: true
  eventual: true
  converged: { within: 500ms }
