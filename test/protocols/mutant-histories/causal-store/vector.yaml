version: 1
name: Reordered replication and a clock that jumps back, with dependencies vector
protocol: causal-store
options: { dependencies: vector, heartbeatInterval: 30ms, stabilizationInterval: 60ms }
nodes: { eu: 2, us: 2 }
duration: 2s
network: { latency: 500us, zones: { eu-us: 5ms..80ms } }
workload: { clients: 6, at: { eu: 3, us: 3 }, think: 1ms..20ms, keys: { count: 4 }, operations: { read: 3, write: 1 }, until: 1200ms }
faults:
  - { at: 200ms, for: 400ms, clog: { link: [eu-1, us-1] } }
  - { at: 800ms, skew: { nodes: eu-2, by: -500ms } }
  - { at: 800ms, skew: { nodes: eu-1, by: -500ms } }
expect: { causalConvergence: true }
