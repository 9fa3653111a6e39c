version: 1
name: A coordinator's Accept arrives after recovery has chosen a no-op
protocol: epaxos
options: { recoveryTimeout: 300ms }
nodes: 3
duration: 1500ms
network: { latency: 10ms }
workload:
  retry: false
  script:
    - { at: 100ms, client: c1, to: n1, write: k1 }
    - { at: 100ms, client: c2, to: n2, write: k1 }
    - { at: 1s, client: c2, to: n2, read: k1 }
faults:
  - { at: 100ms, for: 30ms, isolate: n3 }
  - { at: 132500us, for: 367ms, clog: { from: n1, to: [n2, n3] } }
  - { at: 135ms, for: 365ms, block: { from: [n2, n3], to: n1 } }
  - { at: 135ms, for: 500ms, skew: { nodes: n1, stopped: true } }
  - { when: recovery.completed, for: 300ms, isolate: n2 }
expect: { invariants: true, linearizable: true }
