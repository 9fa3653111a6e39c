version: 2
name: "Clock skew: a future timestamp masks later writes"
description: >-
  In Cassandra, conflicts are resolved by timestamp. For one second, a coordinator's clock is 10 s ahead, and it accepts
  one write. Later writes and a delete are acknowledged but have no effect until the other clocks pass that timestamp.
  No node fails, and all requests use QUORUM.
protocol: quorum-store
nodes: 3
duration: 14s
network: { latency: 1ms..5ms }
workload:
  clients: 2
  script:
    - { at: 1s, client: c1, to: n2, write: k1 }
    - { at: 2500ms, client: c1, to: n1, write: k1 }
    - { at: 4s, client: c2, to: n2, write: k1 }
    - { at: 5s, client: c2, to: n2, read: k1 }
    - { at: 6s, client: c2, to: n3, delete: k1 }
    - { at: 7s, client: c2, to: n3, read: k1 }
    - { at: 13s, client: c2, to: n2, write: k1 }
    - { at: 13500ms, client: c2, to: n3, read: k1 }
faults:
  - { name: n1's clock jumps 10 s ahead, at: 2s, skew: { nodes: n1, by: 10s } }
  - { name: n1's clock is corrected, at: 3s, skew: { nodes: n1, by: -10s } }
expect:
  invariants: true
  readYourWrites(realTime): false
  availability: "== 100%"
