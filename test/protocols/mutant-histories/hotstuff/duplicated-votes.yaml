version: 1
name: A leader's twin has one follower, whose votes arrive twice
protocol: hotstuff
nodes: 4
duration: 1s
expect: { invariants: true, linearizable: true }
network: { latency: 5ms, duplicate: 100% }
workload:
  clients: 2
  script:
    - { at: 10ms, client: c1, write: k1 }
    - { at: 10ms, client: c2, write: k1 }
    - { at: 700ms, client: c2, read: k1 }
faults:
  - { at: 0s, twin: n1 }
  - { at: 0s, for: 150ms, partition: [[n1, n2, n3, c1], [n1-twin, n4, c2]] }
