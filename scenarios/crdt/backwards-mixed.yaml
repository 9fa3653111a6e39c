# With Fugue, which does not interleave:  splitbrain run crdt/backwards-whole
version: 2
name: RGA interleaves text that two clients type backwards
description: >-
  During a partition, two clients each insert three characters at the start of the same text. RGA orders inserts at the
  same position by timestamp alone. All replicas converge, but the two clients' characters alternate.
protocol: crdt-rga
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
  text.pieces.max: ">= 6"
