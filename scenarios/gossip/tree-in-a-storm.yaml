version: 2
name: Plumtree repairs its broadcast tree after random faults
description: >-
  Nine nodes with up to five neighbours each run under random faults that differ with each seed. Announcements repair
  broken branches, and nodes from the passive view replace failed neighbours. If a partition splits the overlay,
  anti-entropy reconnects it. All replicas converge within 5 seconds of the last write or fault.
protocol: gossip-plumtree
nodes: 9
duration: 17s
network: { latency: lognormal(1ms 8ms), loss: 1%, duplicate: 1% }
workload: { clients: 4, rate: 30/s, keys: { count: 20 }, from: 500ms, until: 12s }
faults:
  - { between: [1s, 10s], random: { intensity: 40%, phases: true } }
expect:
  invariants: true
  progress: { within: 2s }
  converged: { within: 5s }
