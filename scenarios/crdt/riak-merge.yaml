# The steps and the result are those of pull request 82 of basho/riak_dt.
# With a merge that keeps x:  splitbrain run crdt/riak-merge --mutant unites-shared-dots
version: 2
name: An element stays removed after merges with an old replica
description: >-
  Replicas a and b each add x, and c copies a. Then a removes x and merges b's add, and b removes x too. Both adds are
  now removed, so x must be absent after a merges c and then b. Riak's set once kept it.
protocol: crdt-orswot
catches: unites-shared-dots
options: { by: state }
nodes: [a, b, c]
seed: 1
duration: 7s
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, add: set, value: x, to: a }
    - { at: 200ms, client: c2, add: set, value: x, to: b }
    - { at: 1200ms, client: c1, remove: set, value: x, to: a }
    - { at: 2200ms, client: c1, read: set, returns: [x], to: a }
    - { at: 2700ms, client: c2, remove: set, value: x, to: b }
    - { at: 4800ms, client: c1, read: set, returns: [], to: a }
    - { at: 4800ms, client: c2, read: set, returns: [], to: c }
  until: 5s
  final: { after: 1s }
faults:
  - { at: 0s, for: 4500ms, block: { from: [a, c], to: b } }
  - { at: 0s, for: 1500ms, isolate: b }
  - { at: 1s, for: 2s, isolate: c }
  - { at: 2500ms, for: 1500ms, isolate: b }
expect:
  invariants: true
  eventual: true
  converged: { within: 500ms }
