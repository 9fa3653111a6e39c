version: 2
name: Explicit dependencies under random faults
description: >-
  Two regions of two partitions each go through random crashes, partitions and clock faults. Each write lists its nearest
  dependencies, as in COPS. Every session sees a causally consistent store, and the regions converge afterwards.
protocol: causal-store
options: { dependencies: explicit }
nodes: { eu: 2, us: 2 }
duration: 10s
network: { latency: lognormal(1ms 5ms), zones: { eu-us: lognormal(40ms 120ms) }, loss: 1% }
workload: { clients: 4, at: { eu: 2, us: 2 }, rate: 60/s, keys: { count: 4 }, until: 7s }
faults:
  - { between: [500ms, 6s], random: { intensity: 50% } }
expect:
  causalConvergence: true
  converged: { within: 3s }
