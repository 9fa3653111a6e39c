version: 2
name: Packet loss in bursts causes elections that uniform loss does not
description: >-
  For 8 seconds, 20% of all messages are lost. Uniform loss at that rate (`flaky` instead of `burst`) drops one
  heartbeat in five and has little effect. Here the loss comes in bursts that average 300 ms (Gilbert, 1960). That
  exceeds the election timeout, so followers repeatedly depose a healthy leader.
protocol: raft
options: { preVote: false }
nodes: 5
seed: 1
duration: 14s
network: { latency: lognormal(1ms 5ms) }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 12s
faults:
  - { at: 2s, for: 8s, burst: { nodes: all, loss: 100%, good: exponential(1200ms), bad: exponential(300ms) } }
expect:
  linearizable: true
  converged: { within: 1s }
  leader.changes: ">= 4"
