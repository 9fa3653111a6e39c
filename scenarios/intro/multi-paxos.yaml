version: 2
name: A new Paxos leader keeps the values that were chosen
description: >-
  A majority accepts a write, and then the leader crashes. Another node runs phase 1 with a higher ballot. Any two
  majorities overlap, so it keeps that write, and then adds its own.
protocol: multi-paxos
nodes: 3
options: { preferredLeader: n1 }
duration: 3s
network: { latency: 15ms..20ms }
workload:
  clients: 3
  timeout: 500ms
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: n1, write: k1, value: 1 }
    - { at: 2300ms, client: c2, to: n2, read: k1, returns: 1 }
    - { at: 2600ms, client: c3, to: n3, write: k1, value: 2 }
faults:
  - { at: 1300ms, crash: n1 }
expect:
  invariants: true
  linearizable: true
  writes.lost: "== 0"
