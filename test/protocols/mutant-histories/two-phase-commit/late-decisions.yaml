version: 1
name: Conflicting transactions, and decisions that arrive late
protocol: two-phase-commit
nodes: 3
duration: 3s
network: { latency: exponential(5ms), loss: 3% }
workload: { clients: 3, rate: 60/s, keys: { count: 2 }, until: 2s }
expect: { invariants: true, linearizable: true }
