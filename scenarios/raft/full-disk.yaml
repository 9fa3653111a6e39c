version: 2
name: The leader's disk fills up
description: >-
  The leader's disk is full for 2 seconds, and later a follower's for 1 second. An entry that cannot be written is never
  sent or acknowledged. The node stops, another leader is elected, and the node restarts and catches up once there is
  space again.
protocol: raft
nodes: 5
seed: 1
duration: 10s
network: { latency: lognormal(1ms 5ms) }
disk: { sync: lognormal(500us 5ms), write: 20us }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 4, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 9s
faults:
  - { at: 2s, for: 2s, diskFull: leader }
  - { at: 6s, for: 1s, diskFull: follower }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 90%"
