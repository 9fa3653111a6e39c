version: 2
name: Raft commits only on the majority's side of a partition
description: >-
  The leader n1 is partitioned, so its write cannot commit. The other two elect a leader and commit another write. After
  the partition, n1 replaces its uncommitted entry.
protocol: raft
nodes: 3
options: { preferredLeader: n1 }
duration: 3300ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1050ms, client: c1, to: n1, write: k1, value: 1 }
    - { at: 2s, client: c2, to: n2, write: k1, value: 2 }
    - { at: 3s, client: c1, to: n1, read: k1, returns: 2 }
faults:
  - { at: 1s, for: 1500ms, partition: [[n1, c1], rest] }
expect:
  invariants: true
  linearizable: true
  writes.lost: "== 0"
