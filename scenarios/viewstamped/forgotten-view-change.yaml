version: 2
name: Why a node must keep its view number on disk
description: >-
  n2 starts a view change and restarts. With the view on disk, it can only recover into a later view, and the cluster
  moves on. With `--mutant view-not-persisted`, it returns to view 1. Its late StartViewChange makes n3 send
  DoViewChange, and n3 restarts into view 1 too, where it acknowledges a write. The delayed DoViewChange then starts
  view 2 without that write.
protocol: viewstamped
catches: view-not-persisted
options: { viewChangeTimeout: 200ms }
nodes: 3
duration: 3s
network: { latency: 10ms }
workload:
  clients: 2
  script:
    - { at: 860ms, client: c1, to: n1, write: k1 }
    - { at: 1500ms, client: c2, to: n2, read: k1 }
faults:
  - { name: n2 times out, at: 0s, for: 215ms, block: { from: [n1, n2], to: [n1, n2] } }
  - { name: its StartViewChange is late, at: 190ms, for: 610ms, clog: { from: n2, to: n3, message: StartViewChange } }
  - { at: 220ms, restart: n2 }
  - { name: n1 misses the view change, at: 800ms, for: 25ms, block: { from: n3, to: n1 } }
  - { name: n3's vote is late, at: 799ms, for: 150ms, clog: { from: n3, to: n2, count: 2 } }
  - { at: 825ms, restart: n3 }
  - { name: n2 misses the write, at: 865ms, for: 85ms, block: { from: n1, to: n2 } }
expect:
  invariants: true
  linearizable: true
  converged: true
