version: 2
name: Late events are dropped from event-time windows
description: >-
  A consumer counts records in 5-second windows. Its watermark trails the newest event by 1 second, but events reach
  Kafka 2 seconds late on average. A record whose window the watermark has passed is dropped. Allowed lateness keeps
  windows open longer, and corrects their results.
protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, window: 5s, outOfOrderness: 1s, eventDelay: exponential(2s) }
duration: 26s
workload: { clients: { producer: 1, consumer: 1 }, rate: 15/s, keys: { count: 1 }, from: 4s, until: 24s }
question:
  asks: Why did my late event vanish?
  answer: >-
    {records.late.count} of {records.consumed.count record|records} arrived after their window had closed, and were
    dropped.
  change: { options.allowedLateness: 10s }
  changed: >-
    {records.late.count} of {records.consumed.count record|records} arrived after their window had closed, and were
    dropped.
expect:
  invariants: true
  records.late.count: "> 0"
  delivered: off
