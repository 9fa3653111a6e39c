version: 2
name: The share of late events follows from the delay distribution and the watermark
description: >-
  Events reach Kafka after an exponential delay with a mean of 2 seconds, the watermark trails by 5, and windows last
  10. In a dense stream 8.21% of the events are behind the watermark, and 1.63% miss their window. At a lower rate the
  newest event is older, so fewer are late.
protocol: kafka
roles: { controller: 1, broker: 1 }
options:
  partitions: 1
  replicationFactor: 1
  window: 10s
  outOfOrderness: 5s
  watermarkInterval: 20ms
  eventDelay: exponential(2s)
  groupInitialRebalanceDelay: 0s
duration: 12s
workload: { clients: { producer: 1, consumer: 1 }, rate: 50/s, keys: { count: 1 }, from: 1s, until: 11s }
experiment:
  repeat: 10
  vary: { workload.rate: [50/s, 2000/s] }
  measure: [share.behindWatermark.last, share.late.last]
  reference: kafka-late-events
expect:
  invariants: true
