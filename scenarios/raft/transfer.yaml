version: 2
name: Leadership transfer avoids the downtime of an election timeout
description: >-
  Before maintenance, an operator transfers leadership, as with `etcdctl move-leader`. The successor catches up and
  starts an election at once, so clients barely notice. For comparison the leader also crashes without a transfer, and
  clients wait for an election timeout.
protocol: raft
nodes: 5
duration: 12s
network: { latency: uniform(1ms 5ms) }
workload: { from: 0s, clients: 4, rate: 200/s, until: 11s }
faults:
  - { at: 3s, transfer: follower }
  - { at: 5s, for: 2s, crash: leader, name: unplanned crash }
  - { every: 500ms, between: [8s, 10s], for: 400ms, transfer: follower }
expect:
  linearizable: true
  progress: { within: 1s }
