version: 2
name: Deleted data is resurrected after gc_grace_seconds
description: >-
  A delete writes a tombstone, which is purged after the grace period (Cassandra's gc_grace_seconds). One replica is
  partitioned for longer than that and misses the delete. When it returns, anti-entropy repair copies its old value to
  the other replicas, and the row reappears as zombie data. With `--set options.grace=10s` it stays deleted.
protocol: quorum-store
options: { grace: 2s, hintExpiry: 2s }
nodes: 3
duration: 10s
network: { latency: 1ms..5ms }
workload:
  clients: 2
  script:
    - { at: 500ms, client: c1, write: cart }
    - { at: 1500ms, client: c1, to: n1, delete: cart }
    - { at: 2500ms, client: c1, to: n1, read: cart }
    - { at: 9s, client: c2, to: n1, read: cart }
faults:
  - { name: outage longer than the grace period, at: 1s, for: 5s, isolate: n3 }
expect:
  invariants: false
  linearizable: false
