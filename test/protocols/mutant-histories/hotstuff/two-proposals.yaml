version: 1
name: Every replica receives two proposals for the first view
protocol: hotstuff
nodes: 4
duration: 1s
expect: { invariants: true, linearizable: true }
network: { latency: 5ms }
workload:
  clients: 2
  script:
    - { at: 10ms, client: c1, write: k1 }
    - { at: 10ms, client: c2, write: k1 }
    - { at: 700ms, client: c2, read: k1 }
faults:
  - { at: 0s, twin: n1 }
  - { at: 0s, for: 100ms, block: { from: c1, to: n1-twin } }
  - { at: 0s, for: 100ms, block: { from: c2, to: n1 } }
