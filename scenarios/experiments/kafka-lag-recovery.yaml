version: 2
name: A Kafka consumer at 80% load recovers from a pause in four times its length
description: >-
  Records arrive at 8 a second and take 100 ms each. After a pause of P seconds, the backlog drains in P × 0.8 / (1 −
  0.8) seconds on average, so a pause of one minute takes four. The session timeout is raised so that the consumer
  keeps its partition.
protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, processingTime: 100ms, sessionTimeout: 90s }
duration: 7m
workload: { clients: { producer: 1, consumer: 1 }, rate: 8/s, keys: { count: 1 }, from: 5s }
faults: [{ at: 5s, for: 5s, pause: consumer-1 }]
stop: backlog.drained
experiment:
  repeat: 30
  vary: { faults.0.for: [5s, 60s] }
  measure: backlog.drainTime.max
  reference: kafka-lag-recovery
expect:
  invariants: true
  delivered: off
