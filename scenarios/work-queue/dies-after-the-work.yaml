version: 2
name: A crash between the work and the acknowledgement duplicates the job
description: >-
  Three of five workers each crash about once a second, which also aborts their pending sends and receives. The queue
  redelivers every job that was not deleted before the crash. This is at-least-once delivery, as in SQS. If the worker
  had already written its result, the job takes effect twice, unless the next worker is idempotent and checks for the
  result first.
protocol: work-queue
options: { lease: 500ms, work: 5ms..15ms, wait: 500ms, limit: 20, once: false }
nodes: 2
duration: 40s
network: { latency: 5ms..20ms }
workload: { clients: 5, rate: 60/s, keys: { count: 1 }, operations: { enqueue: 40, dequeue: 60 }, timeout: 2s, until: 30s }
faults:
  - { every: 1s, between: [1s, 30s], for: 100ms, crash: c1 }
  - { every: 1100ms, between: [1s, 30s], for: 100ms, crash: c2 }
  - { every: 1200ms, between: [1s, 30s], for: 100ms, crash: c3 }
question:
  asks: Can a queue deliver each message exactly once?
  answer: >-
    {jobs.redelivered.count? No.|It did in this run, but it cannot guarantee that.} The queue made
    {jobs.redelivered.count redelivery|redeliveries}, {effects.repeated.count? which caused|and there were}
    {effects.repeated.count duplicate write|duplicate writes}.
  change: { options.once: true }
  changed: >-
    The queue {jobs.redelivered.count? still|} made {jobs.redelivered.count redelivery|redeliveries}. Idempotent workers
    made {effects.repeated.count duplicate write|duplicate writes}.
experiment: { repeat: 5, vary: { options.once: [false, true], options.lease: [500ms, 250ms, 1s, 2s] }, measure: [effects.repeated.count, jobs.time.max] }
expect:
  invariants: true
  delivered: true
  effects.repeated.count: "> 0"
