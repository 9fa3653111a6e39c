# With RGA, which interleaves:  splitbrain run crdt/backwards-mixed
version: 2
name: Fugue does not interleave text that two clients type backwards
description: >-
  During a partition, two clients each insert three characters at the start of the same text. Fugue attaches each
  character to its left or right neighbour, so each client's characters stay together after the merge.
protocol: crdt-fugue
nodes: 3
seed: 1
duration: 5s
network: { latency: 10ms..30ms }
workload:
  clients: 2
  script:
    - { at: 1100ms, client: c1, prepend: text, to: n1 }
    - { at: 1150ms, client: c2, prepend: text, to: n3 }
    - { at: 1200ms, client: c1, prepend: text, to: n1 }
    - { at: 1250ms, client: c2, prepend: text, to: n3 }
    - { at: 1300ms, client: c1, prepend: text, to: n1 }
    - { at: 1350ms, client: c2, prepend: text, to: n3 }
    - { at: 3s, client: c1, read: text, to: n2 }
  until: 3100ms
faults:
  - { name: the writers are partitioned, at: 1s, for: 1s, partition: [[n1, n2], n3] }
expect:
  invariants: true
  converged: { within: 1s }
  text.pieces.max: "== 2"
