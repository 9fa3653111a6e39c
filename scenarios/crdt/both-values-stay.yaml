version: 2
name: A multi-value register keeps concurrent writes as siblings
description: >-
  Two clients update the same address on different sides of a partition. The register keeps both values and returns them
  to the next reader. That client resolves the conflict with a write that replaces both.
protocol: crdt-mv-register
nodes: 2
seed: 1
duration: 6s
network: { latency: 20ms }
workload:
  clients: 2
  script:
    - { at: 1200ms, client: c1, replace: address, to: n1 }
    - { at: 1300ms, client: c2, replace: address, to: n2 }
    - { at: 2500ms, client: c2, read: address, to: n1 }
    - { at: 2700ms, client: c2, replace: address, to: n2 }
    - { at: 2900ms, client: c1, read: address, to: n2 }
  until: 3s
  final: { after: 1s }
faults:
  - { name: n1 and n2 are partitioned, at: 1s, for: 1s, partition: [n1, n2] }
expect:
  invariants: true
  eventual: true
  register.values.max: "== 2"
  register.values.last: "== 1"
