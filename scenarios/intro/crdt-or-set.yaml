version: 2
name: In an observed-remove set, an addition beats a concurrent removal
description: >-
  Each addition has a unique tag, and a removal deletes only the tags that it has seen. In a partition n1 adds milk
  again, and n2 removes it. The new tag survives the merge, so milk stays.
protocol: crdt-or-set
nodes: 3
duration: 3900ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: n1, add: k1, value: milk }
    - { at: 1700ms, client: c1, to: n1, add: k1, value: milk }
    - { at: 2s, client: c2, to: n2, remove: k1, value: milk }
    - { at: 3300ms, client: c2, to: n2, read: k1, returns: [milk] }
faults:
  - { at: 1600ms, for: 800ms, partition: [[n1, c1], rest] }
expect:
  invariants: true
  linearizable: false
  converged: { within: 500ms }
