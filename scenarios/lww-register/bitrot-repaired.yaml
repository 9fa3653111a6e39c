version: 2
name: Gossip restores a corrupted disk
description: >-
  Bit rot corrupts the disks of two nodes in turn. Each detects the damage by checksum when it restarts and starts with
  an empty disk. A Raft node would have to stay down. Here it is safe, because the other replicas already have every
  write and gossip it again. All replicas converge.
protocol: lww-register
nodes: 5
seed: 1
duration: 12s
network: { latency: lognormal(1ms 8ms), loss: 1% }
disk: { sync: lognormal(1ms 10ms), write: 20us }
workload:
  clients: 3
  rate: 80/s
  keys: { count: 6, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 6s
faults:
  - { name: n1's disk is corrupted, at: 7s, bitrot: n1, bytes: 4 }
  - { name: n1 restarts, at: 7500ms, restart: n1 }
  - { name: n2's disk is corrupted, at: 8s, bitrot: n2, bytes: 4 }
  - { name: n2 restarts, at: 8500ms, restart: n2 }
expect:
  invariants: true
  converged: { within: 2s }
