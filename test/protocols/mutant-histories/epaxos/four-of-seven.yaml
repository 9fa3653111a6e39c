version: 1
name: Four of seven nodes vote, and recovery reaches only one of them
protocol: epaxos
nodes: 7
duration: 1500ms
network: { latency: 10ms }
workload:
  retry: false
  script: [{ at: 100ms, client: c1, to: n1, write: k1 }, { at: 1200ms, client: c2, to: n7, read: k1 }]
faults:
  - { at: 100ms, for: 35ms, partition: [[n1, n2, n3, n4], rest] }
  - { at: 135ms, for: 900ms, partition: [[n1, n2, n3], rest] }
expect: { invariants: true, linearizable: true }
