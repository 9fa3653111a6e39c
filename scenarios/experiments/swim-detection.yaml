version: 2
name: SWIM's time to first detection barely depends on cluster size
description: >-
  Each node probes one random member per period, so a crashed node is first detected after about e/(e-1) = 1.58 periods
  on average, even in a large cluster (Das, Gupta and Motivala, DSN 2002). Here a period is 1 second, the node crashes
  just before a period starts, and suspicion is off. The reference values come from the closed form for each cluster
  size, not from measurements. Round-robin probing (`--set options.order=roundRobin`) also bounds the worst case.
protocol: gossip-swim
options: { order: random, inStep: true, period: 1s, timeout: 300ms, suspicion: 0 }
nodes: 16
seed: 1
duration: 30s
network: { latency: 1ms }
disk: { sync: 0s }
workload: { from: 0s, clients: 0 }
faults: [{ at: 2999ms, crash: random }]
experiment:
  repeat: 400
  vary: { nodes: [8, 16, 28, 56] }
  stop: member.dead
  measure: detection.max
  reference: swim-detection
expect: { invariants: true }
