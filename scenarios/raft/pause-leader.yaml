version: 2
name: A paused leader serves no stale reads when it resumes
description: >-
  The leader repeatedly pauses for a second, as in a long garbage collection, and another leader is elected. The old
  leader resumes, still believes that it leads, and handles its queued requests. It returns no stale read, because every
  read waits for a round of heartbeats (dissertation §6.4).
protocol: raft
nodes: 5
seed: 1
duration: 20s
network: { latency: lognormal(1ms 5ms), loss: 0.1% }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 4, distribution: uniform }
  operations: { read: 60, write: 40 }
  from: 1s
  until: 18s
faults:
  - { every: 2s..3s, between: [2s, 16s], for: 1s, pause: leader }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 95%"
  unavailable.longest: "< 2s"
