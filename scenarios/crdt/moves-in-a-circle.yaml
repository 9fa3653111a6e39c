version: 2
name: Concurrent moves in a tree do not create a cycle
description: >-
  During a partition, two clients each move one of two folders into the other. Applying both moves would create a cycle
  and detach both folders from the root. All nodes apply moves in timestamp order and skip the later one. With the
  mutant circles-allowed, both folders are lost.
protocol: crdt-tree
nodes: 2
seed: 1
duration: 4s
network: { latency: 20ms }
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, move: photos, to: n1 }
    - { at: 200ms, client: c1, move: travel, to: n1 }
    - { at: 1200ms, client: c1, move: photos, to: n1 }
    - { at: 1210ms, client: c2, move: travel, to: n2 }
    - { at: 2500ms, client: c2, read: photos, to: n2 }
  until: 3s
faults:
  - { name: n1 and n2 are partitioned, at: 1s, for: 1s, partition: [n1, n2] }
expect:
  invariants: true
  converged: { within: 500ms }
  tree.lost.max: "== 0"
