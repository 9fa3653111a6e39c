version: 2
name: An outbox publishes duplicates, so the consumer must be idempotent
description: >-
  A relay cannot tell whether its message or the acknowledgement was lost, so it publishes the event again. A consumer
  that credits an account for each event then credits it twice. An inbox prevents this by recording the event's id in the
  same database transaction as the credit. An external effect, such as an email, cannot join that transaction and needs
  an idempotency key at its provider.
protocol: outbox
options: { inbox: false, poll: 50ms }
nodes: 3
duration: 15s
network: { latency: 1ms..10ms, loss: 1% }
workload: { from: 0s, clients: 5, rate: 100/s, keys: { count: 20 }, operations: { write: 100 }, until: 12s }
question:
  asks: Why does my consumer credit an account twice for one event?
  answer: >-
    {events.repeated.count? The relay publishes an event again when its acknowledgement is late or lost.|In this run it did not.}
    The consumer applied {events.repeated.count duplicate|duplicates} for {events.committed.last change|changes}.
  change: { options.inbox: true }
  changed: >-
    The inbox discarded {events.discarded.count duplicate|duplicates}, and the consumer applied
    {events.repeated.count duplicate|duplicates}.
experiment: { repeat: 5, vary: { options.poll: [50ms, 10ms, 20ms, 100ms, 200ms] }, measure: [events.repeated.count] }
expect:
  invariants: false
  events.repeated.count: "> 0"
