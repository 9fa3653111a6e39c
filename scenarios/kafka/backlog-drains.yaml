version: 2
name: A Kafka consumer at 80% load needs four times as long to catch up as it was paused
description: >-
  Eight records arrive each second, and the consumer can process ten. It pauses for 10 seconds. Only the spare capacity
  of two records a second drains the backlog of 80, which takes about 40 seconds. A consumer that is twice as fast has
  six times the spare capacity.
protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, processingTime: 100ms }
duration: 65s
workload: { clients: { producer: 1, consumer: 1 }, rate: 8/s, arrivals: regular, keys: { count: 1 }, from: 4s }
faults: [{ at: 5s, for: 10s, pause: consumer-1 }]
question:
  asks: How long until the backlog drains?
  answer: >-
    The consumer caught up {backlog.drainTime.max} after it resumed.
  change: { options.processingTime: 50ms }
  changed: >-
    The consumer caught up {backlog.drainTime.max} after it resumed.
expect:
  invariants: true
  backlog.drainTime.max: "> 10s"
  delivered: off
