version: 2
name: An increment survives a concurrent removal from a map
description: >-
  A shopping list has two bottles of milk. During a partition, one client removes the milk while another adds a third
  bottle. The removal deletes only the two bottles that it has seen, so one remains. With the mutant sums-carried-over,
  all three come back.
protocol: crdt-map
nodes: 2
seed: 1
duration: 5s
network: { latency: 20ms }
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, increment: milk, to: n1 }
    - { at: 200ms, client: c1, increment: milk, to: n1 }
    - { at: 1200ms, client: c2, remove: milk, to: n2 }
    - { at: 1300ms, client: c1, increment: milk, to: n1 }
    - { at: 3s, client: c2, read: milk, to: n2 }
  until: 3100ms
faults:
  - { name: n1 and n2 are partitioned, at: 1s, for: 1s, partition: [n1, n2] }
expect:
  invariants: true
  converged: { within: 500ms }
  map.count.last: "== 1"
