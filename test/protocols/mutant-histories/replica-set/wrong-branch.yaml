version: 1
name: A deposed primary hears of a later commit point before it has rolled back
protocol: replica-set
options: { heartbeatInterval: 100ms, electionTimeout: 300ms, retryAfter: 100ms }
nodes: 3
duration: 2s
workload: { clients: 3, rate: 60/s, operations: { write: 1 }, from: 100ms, until: 1500ms, timeout: 400ms }
faults:
  - { at: 300ms, for: 800ms, isolate: n1 }
  - { at: 200ms, skew: { nodes: [n2, n3], by: -2s } }
expect: { invariants: true }
