version: 1
name: A write reaches one voter, while a conflicting write commits without it
protocol: epaxos
nodes: 5
duration: 1500ms
network: { latency: 10ms }
options: { recoveryTimeout: 300ms }
workload:
  retry: false
  script:
    - { at: 100ms, client: c1, to: n1, write: k1 }
    - { at: 100ms, client: c2, to: n5, write: k1 }
    - { at: 1s, client: c2, to: n5, read: k1 }
faults:
  - { at: 100ms, for: 100ms, partition: [[n1, n2], rest] }
  - { at: 150ms, crash: n1 }
expect: { invariants: true, linearizable: true }
