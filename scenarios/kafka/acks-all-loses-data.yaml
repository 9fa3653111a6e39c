version: 2
name: Kafka loses acks=all writes when the leader is the only in-sync replica
description: >-
  Both followers are partitioned, so the ISR shrinks to the leader. With Kafka's default min.insync.replicas=1, it
  keeps acknowledging alone. Then it loses power before its page cache is flushed. It is elected again with an empty
  log, and the followers truncate theirs to match.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, acks: all, minInsyncReplicas: 1 }
duration: 65s
workload: { from: 0s, clients: { producer: 1, consumer: 0 }, rate: 5/s, keys: { count: 1 }, until: 24s, final: { after: 25s } }
faults:
  - { at: 5s, for: 25s, isolate: followers(orders-0) }
  - { at: 25s, for: 2s, crash: leader(orders-0) }
question:
  asks: Can acks=all lose data?
  answer: >-
    {writes.lost? Yes.|Not in this run.} {writes.lost} of {operations.ok acknowledged record|acknowledged records} were
    lost.
  change: { options.minInsyncReplicas: 2 }
  changed: >-
    {writes.lost? It still does.|Not in this run.} {writes.lost} of {operations.ok acknowledged record|acknowledged
    records} were lost.
expect:
  invariants: false
  writes.lost: "> 0"
