version: 2
name: All Kafka brokers lose power before they flush
description: >-
  Kafka relies on replication instead of fsync, and leaves flushing to the operating system. When all three brokers
  lose power at once, everything since the last flush is gone, despite acks=all and min.insync.replicas=2. With `--set
  options.flushMessages=1` nothing is lost.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, minInsyncReplicas: 2, flushInterval: 5s }
duration: 22s
workload: { clients: { producer: 1, consumer: 0 }, rate: 10/s, keys: { count: 1 }, until: 8s, final: { after: 11s } }
faults: [{ at: 9s, for: 1s, crash: role(broker) }]
expect:
  invariants: false
  writes.lost: "> 0"
