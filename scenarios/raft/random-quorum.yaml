version: 2
name: Random faults that leave only a majority running
description: >-
  After a period of random faults, only a randomly chosen majority recovers. The other two nodes stay crashed, paused,
  partitioned or stalled on disk until the end, and one of them may have been the leader. Every client must find the
  majority and complete an operation within 2 seconds.
protocol: raft
nodes: 5
seed: 1
duration: 14s
network: { latency: lognormal(1ms 8ms), loss: 0.5%, duplicate: 0.5% }
disk: { sync: lognormal(1ms 10ms), write: 20us }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 3, distribution: uniform }
  operations: { read: 40, write: 40, cas: 20 }
  from: 1s
faults:
  - random: { intensity: 40%, heal: quorum }
expect:
  invariants: true
  linearizable: true
  progress: { within: 2s }
