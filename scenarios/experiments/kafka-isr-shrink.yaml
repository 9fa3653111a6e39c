version: 2
name: A Kafka leader removes a stuck follower after 1 to 1.5 times replica.lag.time.max.ms
description: >-
  A follower still reaches the controller, but not its leader. The leader checks the ISR twice per
  replica.lag.time.max.ms, so with the default of 30 seconds it removes the follower after 30 to 45 seconds, and 37.5
  on average. Writes with acks=all wait until then.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, replicaLagTimeMax: 10s }
duration: 65s
workload: { clients: { producer: 1, consumer: 0 }, rate: 1/s, keys: { count: 1 } }
faults: [{ at: 2s..17s, block: { from: broker-3, to: broker-1 } }]
experiment:
  repeat: 60
  vary: { options.replicaLagTimeMax: [10s, 30s] }
  stop: follower.lagged
  measure: isr.shrinkTime.max
  reference: kafka-isr-shrink
expect:
  invariants: true
  delivered: off
