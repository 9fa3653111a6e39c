version: 2
name: A paused worker writes after losing its lease
description: >-
  Every second a worker pauses for 800 ms, as in a long garbage collection, and its 300 ms lease (a lock, or an SQS
  visibility timeout) expires. When it resumes, it may finish a job that another worker has taken over. A store that
  checks fencing tokens rejects that write.
protocol: work-queue
options: { lease: 300ms, work: 100ms..200ms, wait: 1s, limit: 20, fencing: false }
nodes: 2
duration: 40s
network: { latency: 1ms..5ms }
workload: { clients: 5, rate: 30/s, keys: { count: 1 }, operations: { enqueue: 40, dequeue: 60 }, timeout: 3s, until: 30s }
faults:
  - { every: 2s, between: [1s, 29s], for: 800ms, pause: c1 }
  - { every: 2s, between: [2s, 30s], for: 800ms, pause: c2 }
question:
  asks: A worker was paused while it held the lock. Can it still do damage?
  answer: >-
    {effects.stale.count? Yes.|It did none in this run.} The store accepted {effects.stale.count write|writes} made
    after another worker had taken over the job, and {jobs.duplicated.count job|jobs} took effect more than once.
  change: { options.fencing: true }
  changed: >-
    {effects.stale.count? Yes.|No.} The store checks fencing tokens and accepted
    {effects.stale.count outdated write|outdated writes}; {jobs.duplicated.count job|jobs} took effect more than once.
experiment: { repeat: 5, vary: { options.fencing: [false, true], options.lease: [300ms, 600ms, 1s] }, measure: [effects.repeated.count, jobs.time.max] }
expect:
  invariants: false
  effects.stale.count: "> 0"
