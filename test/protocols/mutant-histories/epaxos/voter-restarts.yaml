version: 1
name: The only common voter of two writes restarts between them
protocol: epaxos
nodes: 3
duration: 1500ms
network: { latency: 10ms }
workload:
  script:
    - { at: 100ms, client: c1, to: n1, write: k1 }
    - { at: 200ms, client: c2, to: n3, write: k1 }
    - { at: 1s, client: c2, to: n3, read: k1 }
faults:
  - { at: 100ms, for: 35ms, isolate: n3 }
  - { at: 135ms, for: 500ms, isolate: n1 }
  - { at: 135ms, for: 10ms, crash: n2 }
expect: { invariants: true, linearizable: true }
