version: 2
name: SWIM membership converges after random faults
description: >-
  Nine nodes run SWIM under random faults that differ with each seed. During the faults, nodes may declare each other
  dead. A dead member rejoins only with a higher incarnation number, never through a stale message. All nodes agree on
  the membership within 5 seconds of the last fault.
protocol: gossip-swim
nodes: 9
duration: 16s
network: { latency: lognormal(1ms 8ms), loss: 1%, duplicate: 1% }
workload: { clients: 0 }
faults:
  - { between: [1s, 10s], random: { intensity: 40%, phases: true } }
expect:
  invariants: true
  converged: { within: 5s }
