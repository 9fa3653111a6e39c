version: 2
name: Lag that the consumer reports reads zero once the consumer is dead
description: >-
  The alert uses the age of the records that the Kafka consumer processes. When the consumer crashes it is no longer
  scraped and its series go stale, so the query returns nothing, which a dashboard with "or vector(0)" draws as zero.
  Lag computed from the committed offsets does not depend on the consumer, and keeps growing.
protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, commit: after }
duration: 20s
workload: { from: 0s, clients: { producer: 1, consumer: 1 }, rate: 10/s, keys: { count: 1 } }
faults: [{ at: 8s, crash: consumer-1 }]
slo: { objective: 99.9%, freshness: { metric: consumer.lagTime, within: 4s } }
alerts:
  - record: lag_seconds
    expr: max(rate(records_age_seconds_sum[3s]) / rate(records_age_seconds_count[3s])) or vector(0)
  - { name: ConsumerLag, expr: lag_seconds > 3, for: 1s }
question:
  asks: Why does lag read zero for a dead consumer?
  answer: >-
    {alerts.missed? The consumer reports its own lag, and a dead process is not scraped.|In this run it does not.} The
    real lag reached {consumer.lagTime.max}, and {alerts.fired alert|alerts} fired.
  change: { alerts.0.expr: max(consumer_lag_time_seconds) }
  changed: With lag measured by the broker, the alert fires {alerts.detection.max} after the crash.
expect:
  alerts.missed: "== 1"
  alerts.fired: "== 0"
  delivered: off
