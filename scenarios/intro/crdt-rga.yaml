version: 2
name: Concurrent edits of a text merge in one order
description: >-
  Each character is placed after the one that preceded it when it was typed. In a partition two replicas type after the
  same character. Both insertions survive, and their ids give them the same order everywhere.
protocol: crdt-rga
nodes: 3
duration: 3900ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: n1, insert: k1, value: a, index: 0 }
    - { at: 1700ms, client: c1, to: n1, insert: k1, value: b, index: 1 }
    - { at: 2s, client: c2, to: n2, insert: k1, value: c, index: 1 }
    - { at: 3300ms, client: c3, to: n3, read: k1 }
faults:
  - { at: 1600ms, for: 800ms, partition: [[n1, c1], rest] }
expect:
  invariants: true
  converged: { within: 500ms }
