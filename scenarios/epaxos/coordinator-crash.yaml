version: 2
name: A crashed EPaxos coordinator blocks only the key that it was writing
description: >-
  n1 commits a write to k1 on the fast path and acknowledges it, but its Commit messages are lost and it crashes. There
  is no election, and a write to k2 takes its usual time. A read of k1 commits at once too, but cannot execute until
  another node has recovered the write that it depends on.
protocol: epaxos
nodes: 5
duration: 1500ms
network: { latency: 10ms }
workload:
  clients: 3
  retry: false
  script:
    - { at: 100ms, client: c1, to: n1, write: k1 }
    - { at: 200ms, client: c2, to: n2, read: k1 }
    - { at: 200ms, client: c3, to: n3, write: k2 }
faults:
  - { name: the Commit messages are lost, at: 135ms, for: 20ms, isolate: n1 }
  - { at: 150ms, crash: n1 }
expect:
  invariants: true
  linearizable: true
  availability: "== 100%"
  commit.latency.max: "< 25ms"
  execution.latency.max: "> 200ms"
