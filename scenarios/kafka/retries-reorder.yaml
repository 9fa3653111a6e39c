version: 2
name: Kafka retries reorder and duplicate records without idempotence
description: >-
  A producer has five requests in flight when its requests are dropped for a while. They time out together and are
  retried in reverse order. Later its acknowledgements are dropped, and it sends batches again that the broker already
  has. With idempotence, sequence numbers prevent both.
protocol: kafka
roles: { controller: 1, broker: 3 }
options: { partitions: 1, enableIdempotence: false, maxInFlightRequestsPerConnection: 5, requestTimeout: 1s }
duration: 9s
workload: { clients: { producer: 1, consumer: 0 }, rate: 20/s, keys: { count: 1 }, until: 7s, final: { after: 1s } }
faults:
  - { at: 2s, for: 500ms, block: { from: producer-1, to: leader(orders-0) } }
  - { at: 5s, for: 500ms, block: { from: leader(orders-0), to: producer-1 } }
question:
  asks: Do retries reorder records?
  answer: >-
    {log.reordered.count? Yes.|Not in this run.} The log has {log.reordered.count record|records} out of order and
    {log.duplicates.count duplicate|duplicates}, from {operations.invoked send|sends}.
  change: { options.enableIdempotence: true }
  changed: >-
    {log.reordered.count? They still do.|Not in this run.} The log has {log.reordered.count record|records} out of
    order and {log.duplicates.count duplicate|duplicates}, from {operations.invoked send|sends}.
expect:
  invariants: false
  log.reordered.count: "> 0"
