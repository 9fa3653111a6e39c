version: 1
name: A deposed primary with a fast clock returns while its successor is down
protocol: replica-set
options: { readConcern: majority, readPreference: nearest, causalConsistency: true, heartbeatInterval: 100ms, electionTimeout: 300ms, retryAfter: 100ms }
nodes: 3
duration: 3s
network: { latency: lognormal(2ms 20ms) }
workload: { clients: 3, rate: 60/s, keys: { count: 2 }, from: 100ms, until: 2500ms, timeout: 400ms, network: { duplicate: 10% } }
faults:
  - { at: 400ms, for: 900ms, isolate: n1 }
  - { at: 400ms, for: 900ms, block: { from: n1, to: [c1, c2, c3] } }
  - { at: 410ms, skew: { nodes: n1, by: 5s } }
  - { at: 1300ms, for: 900ms, crash: leader }
expect: { readYourWrites: true, monotonicReads: true }
