version: 1
name: A voter restarts, and then receives another proposal for the same view
protocol: hotstuff
nodes: 4
duration: 1s
expect: { invariants: true, linearizable: true }
network: { latency: 5ms }
workload:
  clients: 2
  script:
    - { at: 10ms, client: c1, write: k1 }
    - { at: 10ms, client: c2, write: k1 }
    - { at: 700ms, client: c2, read: k1 }
faults:
  - { at: 0s, twin: n1 }
  - { at: 0s, for: 55ms, partition: [[n1, n2, n3, c1], [n1-twin, n4, c2]] }
  - { when: block.certified, nth: 2, for: 150ms, partition: [[n1, n2, c1], [n1-twin, n3, n4, c2]] }
  - { when: block.certified, nth: 2, restart: n3 }
