version: 2
name: A slow disk matters on the leader but not on a follower
description: >-
  For 3 seconds a follower's syncs take 20 to 40 ms longer, with no effect on clients, because the other nodes form a
  majority. Then the leader's disk is slow, which delays every read and write but causes no election. Finally the
  leader's disk stalls. Its messages wait for the sync, so the followers time out and elect another leader.
protocol: raft
nodes: 5
seed: 1
duration: 12s
network: { latency: lognormal(1ms 5ms) }
disk: { sync: lognormal(500us 2ms), write: 20us }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 4, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 11s
faults:
  - { at: 2s, for: 3s, diskSlow: { nodes: follower, by: 20ms..40ms } }
  - { at: 5s, for: 3s, diskSlow: { nodes: leader, by: 20ms..40ms } }
  - { at: 9s, for: 1s, diskStall: leader }
expect:
  linearizable: true
  converged: { within: 1s }
