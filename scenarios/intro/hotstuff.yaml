version: 2
name: HotStuff needs the votes of three of its four nodes
description: >-
  Four nodes tolerate one that crashes or lies, so three votes certify a block. A block commits once two more are
  certified on top of it. With one node down a write still commits. With two down, none can.
protocol: hotstuff
nodes: 4
duration: 4s
network: { latency: 15ms..20ms }
workload:
  clients: 4
  script:
    - { at: 1100ms, client: c1, write: k1, value: 1 }
    - { at: 2s, client: c2, read: k1, returns: 1 }
    - { at: 2900ms, client: c1, write: k1, value: 2 }
faults:
  - { at: 1s, crash: n4 }
  - { at: 2800ms, crash: n3 }
expect:
  invariants: true
  linearizable: true
  writes.lost: "== 0"
  operations.ok: "== 2"
