version: 2
name: Several outbox relays with SKIP LOCKED reorder events
description: >-
  Three instances of a service each run a relay. Each relay claims the outbox rows that no other relay has locked, as
  SELECT ... FOR UPDATE SKIP LOCKED does. Two events of one key can then go through different relays and arrive out of
  order. Claiming all events of a key together keeps the order. Relays that take no locks also keep it, but they publish
  more duplicates.
protocol: outbox
options: { relays: 3, locking: rows }
nodes: 4
duration: 12s
network: { latency: 1ms..10ms }
workload: { from: 0s, clients: 5, rate: 100/s, keys: { count: 5 }, operations: { write: 100 }, until: 10s }
question:
  asks: Can I run several outbox relays and keep each key's events in order?
  answer: >-
    {events.late.count? Not with row locks.|They stayed in order in this run.} {events.late.count} of
    {events.committed.last event|events} arrived after a newer event of the same key.
  change: { options.locking: keys }
  changed: >-
    {events.late.count? No.|Yes.} One relay at a time publishes a key, and {events.late.count} of
    {events.committed.last event|events} arrived out of order.
experiment: { repeat: 5, vary: { options.locking: [rows, keys, none] }, measure: [events.late.count, events.discarded.count] }
expect:
  invariants: false
  events.late.count: "> 0"
