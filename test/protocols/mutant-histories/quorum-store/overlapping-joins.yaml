version: 1
name: A second node joins shortly before the first has finished
protocol: quorum-store
options: { N: 1, R: 1, W: 1, ringDelay: 400ms, antiEntropy: 0s, handoff: 100ms }
nodes: 2
duration: 1500ms
network: { latency: 2ms }
workload: { clients: 3, rate: 150/s, keys: { count: 30 }, operations: { write: 1 }, until: 1s }
faults:
  - { at: 100ms, join: n3 }
  - { at: 300ms, join: n4 }
expect: { invariants: true, members.joined.count: "== 2" }
