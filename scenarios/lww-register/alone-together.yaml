version: 2
name: Available with every node partitioned
description: >-
  For 6 s, every node is partitioned from all the others. The store stays fully available, which the CAP theorem
  (Gilbert and Lynch, 2002) rules out for a linearizable store. The price is stale reads.
protocol: lww-register
options: { gossipPeriod: 500ms }
nodes: 7
seed: 1
duration: 16s
network: { latency: uniform(1ms 10ms), loss: 10% }
clocks: { offset: -20ms..20ms, drift: -50ppm..50ppm }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 10, distribution: zipf(0.99) }
  operations: { read: 60, write: 40 }
  from: 1s
  until: 13s
faults:
  - { name: total partition, at: 4s, for: 6s, partition: [[n1], [n2], [n3], [n4], [n5], [n6], [n7]] }
expect:
  invariants: true
  linearizable: false
  converged: { within: 2s }
  availability: "== 100%"
