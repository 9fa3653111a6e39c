version: 2
name: A work queue under random faults
description: >-
  The queue and the store crash and are partitioned at random. Workers pause for longer than their visibility timeout,
  one attempt in ten fails, and a poison message is redriven from the dead-letter queue again and again. No acknowledged
  job may be lost, no job may have two active leases, and the store must reject outdated fencing tokens.
protocol: work-queue
options: { failures: 10%, lease: 300ms, limit: 5, poison: 7 }
nodes: 2
duration: 24s
network: { latency: lognormal(2ms 10ms), loss: 0.5% }
workload:
  clients: 5
  rate: 40/s
  keys: { count: 2 }
  operations: { enqueue: 40, dequeue: 60 }
  until: 15s
  final: { after: 3s }
faults:
  - { between: [1s, 14s], random: { intensity: 40% } }
  - { every: 3s, between: [1s, 14s], for: 500ms, pause: c1 }
  - { every: 4s, between: [1s, 14s], for: 300ms, crash: c2 }
  - { every: 700ms, between: [1s, 14s], redrive: all, to: n2 }
expect:
  delivered: true
