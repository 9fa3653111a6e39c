version: 2
name: Replacing replicas of a running counter
description: >-
  Two replicas are removed, and two new nodes join with empty disks. Each new node registers with the primary, which
  then sends it the counts. The nodes that remain in the cluster converge.
protocol: counter
nodes: 4
duration: 8s
network: { latency: uniform(1ms 10ms), loss: 1% }
workload: { clients: 3, rate: 100/s, keys: { count: 2 }, until: 6s }
faults:
  - { at: 1s, join: n5 }
  - { at: 2s, leave: n2 }
  - { at: 3s, join: n6 }
  - { at: 4s, leave: n3 }
  - { at: 5s, for: 200ms, partition: [[n1, n5], rest] }
expect:
  linearizable: true
  converged: { within: 1s }
