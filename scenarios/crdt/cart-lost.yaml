# With an OR-Set, which keeps both additions:  splitbrain run crdt/cart-kept
version: 2
name: A last-writer-wins cart loses an acknowledged addition
description: >-
  Two clients update a shopping cart on different sides of a partition. The cart is stored as a single value, so the
  later write replaces the earlier one. Both updates are acknowledged and the replicas converge, but one client's item
  is lost.
protocol: crdt-lww-cart
nodes: [eu, us]
seed: 1
duration: 5s
network: { latency: 40ms }
workload:
  clients: 2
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
  eventual: false
  converged: { within: 500ms }
