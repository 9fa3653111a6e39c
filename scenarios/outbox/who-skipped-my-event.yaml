version: 2
name: An outbox relay's cursor skips a transaction that commits late
description: >-
  A transaction gets its id when it starts and commits up to 20 ms later. The relay polls the outbox for ids above the
  last one it published. If a transaction commits after one with a higher id has been published, its event stays in the
  outbox forever. The relay also publishes in id order instead of commit order, which reorders a few other events.
protocol: outbox
options: { relay: number, transaction: 1ms..20ms }
nodes: 3
duration: 20s
network: { latency: 1ms..5ms }
workload: { from: 0s, clients: 5, rate: 100/s, keys: { count: 20 }, operations: { write: 100 }, until: 17s }
question:
  asks: My outbox has every event. Why do some never reach the consumer?
  answer: >-
    {events.undelivered.last? The relay's cursor passes their ids before their transactions commit.|In this run they all did.}
    {events.undelivered.last} of {events.committed.last event|events} never reached the consumer.
  change: { options.relay: commit }
  changed: >-
    The relay reads every unpublished row. {events.undelivered.last} of {events.committed.last event|events} had not
    reached the consumer by the end of the run.
experiment: { repeat: 5, vary: { options.transaction: [1ms..20ms, 1ms..5ms, 1ms..50ms, 1ms..100ms] }, measure: [events.undelivered.last] }
expect:
  invariants: false
  events.undelivered.last: "> 0"
