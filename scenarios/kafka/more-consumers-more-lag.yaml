version: 2
name: Adding Kafka consumers beyond the partition count only adds rebalances
description: >-
  Two consumers each process 2 records a second, and 4 arrive. Three more join, but the topic has only two partitions,
  so three members stay idle. Each join also stops the group until the slowest member has finished its poll, and the
  group has no spare capacity to catch up. More partitions would let the new consumers share the work.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 2, processingTime: 500ms, commit: after }
duration: 50s
workload: { from: 0s, clients: { producer: 1, consumer: 2 }, rate: 4/s, keys: { count: 4 }, until: 49s }
faults:
  - { at: 12s, join: consumer-3 }
  - { at: 22s, join: consumer-4 }
  - { at: 32s, join: consumer-5 }
question:
  asks: Why does lag grow after adding consumers?
  answer: >-
    A partition has one consumer at most, so extra consumers add rebalances but no capacity. Partitions went without a
    consumer for {partitions.unowned.sum} in total. The group processed {records.consumed.count} of
    {operations.ok record|records}, and its final lag was {group.lag.last}.
  change: { faults: [] }
  changed: >-
    The two original consumers processed {records.consumed.count} records, and the final lag was
    {group.lag.last}.
expect:
  invariants: true
  group.lag.last: "> 0"
