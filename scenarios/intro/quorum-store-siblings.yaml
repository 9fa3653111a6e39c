version: 2
name: Concurrent writes become siblings
description: >-
  With W=1 both sides of a partition accept a write. Their version vectors show that neither saw the other, so the
  replicas keep both. A read returns both values, and the client has to merge them.
protocol: quorum-store-siblings
nodes: 3
options: { W: "1" }
duration: 3100ms
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1100ms, client: c1, to: n1, replace: k1 }
    - { at: 1400ms, client: c2, to: n2, replace: k1 }
    - { at: 2500ms, client: c3, to: n3, read: k1, returns: [1, 2] }
faults:
  - { at: 1s, for: 800ms, partition: [[n1, c1], rest] }
expect:
  invariants: true
  writes.lost: "== 0"
  converged: { within: 500ms }
