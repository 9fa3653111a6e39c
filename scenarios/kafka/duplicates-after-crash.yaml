version: 2
name: A Kafka consumer crashes between two automatic commits
description: >-
  Offsets are committed every 5 seconds, and the consumer crashes 4 seconds after a commit. Its replacement starts from
  the committed offset, and processes those 4 seconds of records again. Committing after each poll leaves at most one
  poll's records to repeat.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, commit: auto, autoCommitInterval: 5s, staticMembership: true }
duration: 13s
workload: { from: 0s, clients: { producer: 1, consumer: 1 }, rate: 20/s, keys: { count: 1 }, until: 11s }
faults: [{ at: 9s, for: 1s, crash: consumer-1 }]
question:
  asks: How many duplicates follow a consumer crash?
  answer: >-
    {records.duplicated.count} of {records.consumed.count record|records} were processed twice.
  change: { options.commit: after }
  changed: >-
    {records.duplicated.count} of {records.consumed.count record|records} were processed twice.
expect:
  invariants: true
  records.duplicated.count: "> 0"
  delivered: off
