version: 1
name: A copy of StartView arrives after the backup has acknowledged a write
protocol: viewstamped
nodes: 3
duration: 1500ms
network: { latency: 10ms }
options: { viewChangeTimeout: 200ms }
workload:
  script: [{ at: 300ms, client: c1, to: n2, write: k1 }, { at: 1s, client: c2, to: n3, read: k1 }]
faults:
  - { at: 0s, for: 400ms, isolate: n1 }
  - { at: 100ms, for: 250ms, clog: { from: n2, to: n3, message: StartView, copy: true } }
  - { at: 365ms, for: 500ms, isolate: n2 }
expect: { invariants: true, linearizable: true }
