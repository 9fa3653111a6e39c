version: 2
name: EPaxos needs a second round trip after a conflict
description: >-
  There is no leader. A lone write commits in one round trip, the fast path. Then two nodes write the same key at once.
  Replicas report different dependencies, which forces the slow path. All nodes execute the writes in the same order.
protocol: epaxos
nodes: 5
duration: 2200ms
network: { latency: 15ms..20ms }
workload:
  clients: 5
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c3, to: n3, write: k1, value: 1 }
    - { at: 1400ms, client: c1, to: n1, write: k1, value: 2 }
    - { at: 1400ms, client: c5, to: n5, write: k1, value: 3 }
    - { at: 1900ms, client: c2, to: n2, read: k1 }
expect:
  invariants: true
  linearizable: true
  writes.lost: "== 0"
