# The steps and the result are those of the manual of Redis Active-Active, on sets.
version: 2
name: A Redis Active-Active set removes only what it has seen
description: >-
  Both sites hold a and b. During a partition, the first removes a, the second adds c, and the first then removes c,
  which it has not seen. After they synchronize, both hold b and c.
protocol: crdt-or-set
nodes: [eu, us]
seed: 1
duration: 5s
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, add: key1, value: a, to: eu }
    - { at: 200ms, client: c2, add: key1, value: b, to: us }
    - { at: 1200ms, client: c1, remove: key1, value: a, to: eu }
    - { at: 1400ms, client: c2, add: key1, value: c, to: us }
    - { at: 1600ms, client: c1, remove: key1, value: c, to: eu }
    - { at: 2800ms, client: c1, read: key1, returns: [b, c], to: eu }
    - { at: 2800ms, client: c2, read: key1, returns: [b, c], to: us }
  until: 3s
  final: { after: 1s }
faults:
  - { at: 1s, for: 1s, partition: [eu, us] }
expect:
  invariants: true
  eventual: true
  converged: { within: 500ms }
