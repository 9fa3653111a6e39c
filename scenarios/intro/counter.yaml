version: 2
name: A counter's replicas catch up with their primary
description: >-
  The primary n1 acknowledges each increment alone, and sends the counts to its replicas later. n3 is partitioned and
  falls behind, then catches up. Reads go to the primary, so they are never stale.
protocol: counter
nodes: 3
duration: 3200ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1100ms, client: c1, to: n1, increment: k1, value: 1 }
    - { at: 1500ms, client: c2, to: n2, read: k1, returns: 1 }
faults:
  - { at: 1s, for: 1s, partition: [[n3, c3], rest] }
expect:
  invariants: true
  linearizable: true
  writes.lost: "== 0"
