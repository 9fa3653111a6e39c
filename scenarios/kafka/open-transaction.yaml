version: 2
name: An open Kafka transaction stalls read_committed consumers
description: >-
  One of two transactional producers crashes with a transaction open, and does not come back. The other keeps
  committing to the same partition, but the last stable offset cannot pass the open transaction. The consumer gets
  nothing until the coordinator aborts it, 60 to 70 seconds later.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, transactional: true, transactionInterval: 2s, isolationLevel: read_committed }
duration: 75s
workload: { clients: { producer: 2, consumer: 1 }, rate: 4/s, arrivals: regular, keys: { count: 1 }, from: 4s, until: 20s }
faults: [{ at: 5500ms, crash: producer-2 }]
question:
  asks: Why does an open transaction stall consumers?
  answer: >-
    A read_committed consumer stops at the oldest open transaction. The coordinator aborted the open transaction after
    {transactions.expired.max}, and records waited up to {records.age.max} to be processed.
  change: { options.transactionTimeout: 10s }
  changed: >-
    The coordinator aborted the open transaction after {transactions.expired.max}, and records waited up to
    {records.age.max} to be processed.
expect:
  invariants: true
  transactions.expired.count: "> 0"
  delivered: off
