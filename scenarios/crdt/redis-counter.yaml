# The steps and the results are those of the manual of Redis Active-Active, on counters.
version: 2
name: A Redis Active-Active counter sums concurrent updates
description: >-
  Two partitioned sites add 7 and 3, and read 10 once they synchronize. In a second partition, one subtracts 3 and the
  other adds 6, which gives 13.
protocol: crdt-pn-counter
nodes: [eu, us]
seed: 1
duration: 6s
workload:
  clients: 2
  script:
    - { at: 400ms, client: c1, increment: key1, value: 7, to: eu }
    - { at: 600ms, client: c2, increment: key1, value: 3, to: us }
    - { at: 1800ms, client: c1, read: key1, returns: 10, to: eu }
    - { at: 1800ms, client: c2, read: key1, returns: 10, to: us }
    - { at: 2400ms, client: c1, decrement: key1, value: 3, to: eu }
    - { at: 2600ms, client: c2, increment: key1, value: 6, to: us }
    - { at: 3800ms, client: c1, read: key1, returns: 13, to: eu }
    - { at: 3800ms, client: c2, read: key1, returns: 13, to: us }
  until: 4s
  final: { after: 1s }
faults:
  - { at: 200ms, for: 800ms, partition: [eu, us] }
  - { at: 2200ms, for: 800ms, partition: [eu, us] }
expect:
  invariants: true
  eventual: true
  converged: { within: 500ms }
