# A last-writer-wins cart loses the item:  splitbrain run crdt/add-wins --set protocol=crdt-lww-cart
version: 2
name: An add wins over a concurrent remove
description: >-
  During a partition, one client adds milk to a cart again, and another removes it 200 ms later on the other side. The
  remove never saw the second add, so an observed-remove set keeps the milk.
protocol: crdt-or-set
nodes: [eu, us]
seed: 1
duration: 5s
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, add: cart, value: milk, to: eu }
    - { at: 800ms, client: c2, read: cart, returns: [milk], to: us }
    - { at: 1200ms, client: c1, add: cart, value: milk, to: eu }
    - { at: 1400ms, client: c2, remove: cart, value: milk, to: us }
    - { at: 1600ms, client: c2, read: cart, returns: [], to: us }
    - { at: 2800ms, client: c2, read: cart, returns: [milk], to: us }
  until: 3s
  final: { after: 1s }
faults:
  - { at: 1s, for: 1s, partition: [eu, us] }
expect:
  invariants: true
  eventual: true
  converged: { within: 500ms }
