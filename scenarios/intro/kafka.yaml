version: 2
name: Kafka with acks=1 loses an acknowledged record
description: >-
  The partition's leader is isolated from the other brokers, but with acks=1 it acknowledges a record alone. The
  controller makes an in-sync replica (ISR) the leader. The old leader rejoins and truncates the record. With acks=all
  the send would have waited.
protocol: kafka
options: { acks: 1, enableIdempotence: false, partitions: 1, brokerHeartbeatInterval: 500ms, brokerSessionTimeout: 2s }
roles: { controller: 1, broker: 3 }
duration: 9500ms
network: { latency: 15ms..20ms }
workload:
  clients: { producer: 1, consumer: 1 }
  script:
    - { at: 5s, client: producer-1, send: k1, value: 1 }
    - { at: 5700ms, client: producer-1, send: k1, value: 2 }
faults:
  - { at: 5600ms, for: 3s, partition: [[broker-1], [broker-2, broker-3, controller-1]] }
expect:
  invariants: true
  writes.lost: "== 1"
  work.records.lost: "== 1"
