version: 2
name: A last-write-wins register stays available, and returns stale data
description: >-
  Each node responds from its own replica, even in a partition, so n1 misses the newer write at n2. After the partition,
  gossip spreads the write with the latest timestamp to every node.
protocol: lww-register
nodes: 3
duration: 3600ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1100ms, client: c1, to: n1, write: k1, value: 1 }
    - { at: 1400ms, client: c2, to: n2, write: k1, value: 2 }
    - { at: 1800ms, client: c1, to: n1, read: k1, returns: 1 }
    - { at: 3s, client: c1, to: n1, read: k1, returns: 2 }
faults:
  - { at: 1s, for: 1200ms, partition: [[n1, c1], rest] }
expect:
  invariants: true
  linearizable: false
  writes.lost: "== 0"
  converged: { within: 500ms }
