version: 2
name: Last write wins loses a shopping cart update
description: >-
  Two clients share a shopping cart in a Cassandra-style store with two data centres, at consistency level LOCAL_ONE.
  During a partition, each reads the cart, adds an item and writes it back. Both writes are acknowledged. When the
  partition heals, the write with the later timestamp wins and the other is silently lost.
protocol: quorum-store
options: { R: LOCAL_ONE, W: LOCAL_ONE, N: 4 }
nodes: { eu: 2, us: 2 }
duration: 10s
network: { latency: 1ms..3ms, zones: { eu-us: 40ms } }
workload:
  clients: 3
  script:
    - { at: 1s, client: c1, to: eu-1, write: cart }
    - { at: 2500ms, client: c1, to: eu-1, read: cart }
    - { at: 2500ms, client: c2, to: us-1, read: cart }
    - { at: 3s, client: c1, to: eu-1, cas: cart }
    - { at: 3200ms, client: c2, to: us-1, cas: cart }
    - { at: 7s, client: c3, to: eu-2, read: cart }
faults:
  - { name: WAN link failure, at: 2s, for: 2s, partition: [zone(eu), zone(us)] }
expect:
  invariants: true
  linearizable: false
  availability: "== 100%"
  converged: { within: 2s }
