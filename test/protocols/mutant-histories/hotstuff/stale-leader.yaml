version: 1
name: An eager leader has missed the committed blocks
protocol: hotstuff
nodes: 4
duration: 1s
expect: { invariants: true, linearizable: true }
options: { newLeader: eager }
network: { latency: 5ms }
workload:
  clients: 1
  script:
    - { at: 10ms, client: c1, write: k1 }
    - { at: 200ms, client: c1, read: k1 }
faults:
  - { at: 0s, for: 150ms, partition: [n2, [rest, c1]] }
  - { at: 120ms, crash: n1 }
