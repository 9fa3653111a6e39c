version: 2
name: Nodes with corrupt disks halt, and the majority continues
description: >-
  One bit flips on each of two disks. The nodes detect it by checksum at their next restart and stay down (`recovery:
  halt`), because forgetting a vote or an entry is unsafe. The other three are a majority and keep serving. The report
  names the nodes that need repair.
protocol: raft
options: { recovery: halt }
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
  - { name: disk corruption, at: 3s, bitrot: [n2, n4], bytes: 1, detected: true }
  - { name: rolling restart, at: 5s, restart: n4 }
  - { name: rolling restart, at: 6s, restart: n2 }
expect:
  linearizable: true
  converged: { within: 500ms }
  availability: ">= 90%"
