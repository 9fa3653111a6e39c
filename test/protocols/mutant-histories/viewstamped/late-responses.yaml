version: 1
name: Copies of the responses to one recovery arrive during the next
protocol: viewstamped
nodes: 3
duration: 1500ms
network: { latency: 10ms }
options: { viewChangeTimeout: 200ms }
workload:
  script: [{ at: 200ms, client: c1, to: n1, write: k1 }, { at: 1s, client: c2, to: n2, read: k1 }]
faults:
  - { at: 90ms, for: 170ms, clog: { from: [n1, n2], to: n3, message: RecoveryResponse, copy: true } }
  - { at: 100ms, restart: n3 }
  - { at: 190ms, for: 100ms, block: { from: n1, to: n2 } }
  - { at: 255ms, restart: n3 }
  - { at: 272ms, for: 500ms, isolate: n1 }
expect: { invariants: true, linearizable: true }
