version: 2
name: A write spreads from node to node as a rumour
description: >-
  n1 acknowledges a write at once. Each node that has the write passes it to random peers. A read at n5 is stale until
  the write arrives there.
protocol: gossip-rumours
nodes: 5
duration: 2500ms
network: { latency: 15ms..20ms }
workload:
  clients: 5
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: n1, write: k1, value: 1 }
    - { at: 1015ms, client: c5, to: n5, read: k1, returns: null }
    - { at: 1900ms, client: c5, to: n5, read: k1, returns: 1 }
expect:
  invariants: true
  linearizable: false
  writes.lost: "== 0"
  converged: { within: 500ms }
