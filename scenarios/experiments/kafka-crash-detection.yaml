version: 2
name: Kafka detects a crashed broker in 8 seconds and a crashed consumer in 43.5
description: >-
  A session starts again with each heartbeat, so a crash is detected between one timeout and one timeout less a
  heartbeat interval later. With Kafka's defaults that is 7 to 9 seconds for a broker, and 42 to 45 seconds for a
  consumer.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, replicationFactor: 1, sessionTimeout: 10s }
duration: 55s
workload: { clients: { producer: 1, consumer: 1 }, rate: 4/s, keys: { count: 1 }, until: 5s }
faults:
  - { at: 1s..3s, crash: broker-3 }
  - { at: 4s..7s, crash: consumer-1 }
experiment:
  repeat: 60
  vary: { options.sessionTimeout: [10s, 45s] }
  measure: [broker.detection.max, consumer.detection.max]
  reference: kafka-crash-detection
expect:
  invariants: true
  delivered: off
