version: 2
name: Siblings keep both concurrent cart updates
description: >-
  Two clients share a shopping cart in a Riak-style store with two data centres. During a partition, each reads the
  cart, adds an item and writes it back. Version vectors show that the writes are concurrent, so the store keeps both as
  siblings. After the partition heals, a client reads both and replaces them with one value.
protocol: quorum-store-siblings
options: { R: LOCAL_ONE, W: LOCAL_ONE, N: 4 }
nodes: { eu: 2, us: 2 }
duration: 10s
network: { latency: 1ms..3ms, zones: { eu-us: 40ms } }
workload:
  clients: 3
  script:
    - { at: 1s, client: c1, to: eu-1, replace: cart }
    - { at: 2500ms, client: c1, to: eu-1, read: cart }
    - { at: 2500ms, client: c2, to: us-1, read: cart }
    - { at: 3s, client: c1, to: eu-1, replace: cart }
    - { at: 3200ms, client: c2, to: us-1, replace: cart }
    - { at: 6s, client: c3, to: eu-2, read: cart }
    - { at: 6500ms, client: c3, to: eu-2, replace: cart }
    - { at: 7500ms, client: c1, to: us-1, read: cart }
faults:
  - { name: WAN link failure, at: 2s, for: 2s, partition: [zone(eu), zone(us)] }
expect:
  invariants: true
  eventual: true
  siblings.max: "== 2"
  siblings.last: "== 1"
  converged: { within: 2s }
