version: 2
name: A bounded counter never oversells during a partition
description: >-
  Four shops sell from shared stock without coordination, even during a partition. Each shop owns a share of the stock
  (escrow). When its share runs out, it refuses the sale and requests more from the others. With the mutant
  sells-without-rights, the stock goes below zero.
protocol: crdt-bounded-counter
nodes: 4
seed: 1
duration: 12s
network: { latency: lognormal(2ms 10ms) }
workload:
  from: 0s
  clients: 4
  rate: 80/s
  keys: { count: 2 }
  operations: { read: 20, increment: 35, decrement: 45 }
  until: 9s
  final: { after: 1500ms }
faults:
  - { name: two shops are partitioned, at: 3s, for: 4s, partition: [[n1, n2], rest] }
expect:
  invariants: true
  eventual: true
  converged: { within: 1s }
  availability: "== 100%"
