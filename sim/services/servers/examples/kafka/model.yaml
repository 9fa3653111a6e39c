# The settings, load and fault of java-client.yaml, for Splitbrain's model of Kafka. It needs no Java.
version: 2
name: The Kafka model keeps acknowledged records
protocol: kafka
roles: { controller: 3, broker: 3 }
options:
  partitions: 1
  acks: 1
  min.insync.replicas: 2
  broker.session.timeout.ms: 3000
  broker.heartbeat.interval.ms: 500
  request.timeout.ms: 2000
  enable.idempotence: false
  linger.ms: 0 # as in Kafka 3.9
  eligibleLeaderReplicas: false # as in Kafka 3.9
duration: 20s
network: { transport: tcp }
workload:
  clients: { producer: 1, consumer: 0 }
  network: { fifo: true }
  rate: 10/s
  arrivals: regular
  keys: { count: 1 }
  until: 14s
  final: { after: 2s }
faults:
  - { at: 2s, for: 8s, isolate: leader(orders-0) }
expect: { writes.lost: "== 0" }
