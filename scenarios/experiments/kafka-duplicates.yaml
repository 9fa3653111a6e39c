version: 2
name: A Kafka consumer's crash repeats half a commit interval of records on average
description: >-
  With automatic commits every 5 seconds, a crash falls at a random point of the interval. At r records a second, the
  replacement processes 2.5 r records again on average: 2,500 at 1,000 a second.
protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, staticMembership: true, linger: 20ms }
duration: 11s
workload: { clients: { producer: 1, consumer: 1 }, rate: 20/s, keys: { count: 1 }, from: 4500ms, until: 10s }
faults: [{ at: 5s..10s, for: 100ms, crash: consumer-1 }]
experiment:
  repeat: 30
  vary: { workload.rate: [20/s, 1000/s] }
  measure: records.duplicated.count
  reference: kafka-duplicates
expect:
  invariants: true
