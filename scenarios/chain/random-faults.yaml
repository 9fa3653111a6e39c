version: 2
name: Chain replication under random faults
description: >-
  Random faults affect at most one server at a time, so another server always has every update. They also affect a
  minority of the controllers, so the rest can still reconfigure the chain. Reads and writes stay linearizable, and
  every client completes an operation within 4 seconds of the last fault.
protocol: chain
roles: { controller: 3, server: 4 }
duration: 20s
network: { latency: lognormal(2ms 10ms), loss: 0.5% }
workload: { clients: 4, rate: 100/s, keys: { count: 3 }, until: 19s }
faults:
  - { between: [1s, 14s], random: { nodes: role(server), atMost: 1, intensity: 50% } }
  - { between: [1s, 14s], random: { nodes: role(controller), atMost: minority, intensity: 30% } }
expect:
  linearizable: true
  progress: { within: 4s }
