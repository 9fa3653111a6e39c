version: 1
name: A deposed primary's oplog arrives after its successor's
protocol: replica-set
options: { readConcern: linearizable, heartbeatInterval: 100ms, electionTimeout: 300ms, retryAfter: 100ms }
nodes: 3
duration: 2500ms
workload: { clients: 3, rate: 80/s, keys: { count: 1 }, from: 100ms, until: 2s, timeout: 400ms }
faults:
  - { at: 400ms, for: 1s, clog: { link: [n1, [n2, n3]] } }
  - { at: 400ms, for: 1s, skew: { nodes: n1, stopped: true } }
  - { at: 400ms, for: 1s, block: { from: c1, to: [n2, n3] } }
expect: { linearizable: true }
