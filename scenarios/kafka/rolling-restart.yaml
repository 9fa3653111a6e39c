version: 2
name: A rolling restart of three Kafka consumers
description: >-
  Each consumer in turn shuts down cleanly and is back 4 seconds later. Every departure and every return causes a
  rebalance, in which all members give up all their partitions. With static membership there is no rebalance, but a
  consumer's partitions wait until it is back.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 6, partitionAssignmentStrategy: range, staticMembership: false }
duration: 42s
workload: { from: 0s, clients: { producer: 1, consumer: 3 }, rate: 3/s, keys: { count: 6 }, until: 40s }
faults:
  - { at: 10s, for: 4s, restart: consumer-1 }
  - { at: 20s, for: 4s, restart: consumer-2 }
  - { at: 30s, for: 4s, restart: consumer-3 }
question:
  asks: What does a rolling restart of consumers cost?
  answer: >-
    The group rebalanced {rebalances.count time|times}, counting its start. Partitions were without a consumer for
    {partitions.unowned.sum} in total.
  change: { options.staticMembership: true }
  changed: >-
    The group rebalanced {rebalances.count time|times}, counting its start. Partitions were without a consumer for
    {partitions.unowned.sum} in total.
expect:
  invariants: true
  rebalances.count: "> 1"
  delivered: off
