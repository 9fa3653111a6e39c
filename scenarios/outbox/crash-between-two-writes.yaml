version: 2
name: A dual write loses events when the service crashes
description: >-
  A service commits a row and then publishes an event. If it crashes between the two, the row has changed but the event
  is lost. With a transactional outbox, the event is stored in the same transaction as the row, and a relay publishes it
  until the consumer acknowledges it.
protocol: outbox
options: { publish: both }
nodes: 3
duration: 30s
network: { latency: 3ms }
workload: { clients: 5, rate: 100/s, keys: { count: 20 }, operations: { write: 100 }, until: 25s }
faults:
  - { every: 1s, between: [1s, 24s], for: 100ms, crash: n1, amid: effects }
question:
  asks: I write to the database and then publish an event. What if the service crashes in between?
  answer: >-
    {events.undelivered.last? The event is lost.|No event was lost in this run.} {events.undelivered.last} of
    {events.committed.last committed change|committed changes} never reached the consumer.
  change: { options.publish: outbox }
  changed: >-
    The relay publishes the stored event after the restart. {events.undelivered.last} of
    {events.committed.last committed change|committed changes} had not reached the consumer by the end of the run.
experiment: { repeat: 5, vary: { options.publish: [both, outbox], options.inbox: [true, false] }, measure: [events.undelivered.last, events.repeated.count] }
expect:
  invariants: false
  events.undelivered.last: "> 0"
