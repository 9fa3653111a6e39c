version: 2
name: A crashed consumer's job stays hidden until the visibility timeout
description: >-
  A worker receives a job and crashes before deleting it. Like SQS, the queue cannot detect the crash, so the job stays
  invisible for the whole 30-second visibility timeout. A second worker is long polling all that time and receives the
  job only when the timeout expires.
protocol: work-queue
options: { lease: 30s, work: 200ms, wait: 20s }
nodes: 2
duration: 45s
network: { latency: 1ms..5ms }
workload:
  clients: 3
  timeout: 35s
  until: 36s
  script:
    - { at: 1s, client: c1, enqueue: k1 }
    - { at: 1100ms, client: c2, dequeue: k1 }
    - { at: 1150ms, client: c3, dequeue: k1 }
    - { at: 21200ms, client: c3, dequeue: k1 }
faults:
  - { name: consumer failure, at: 1200ms, crash: c2 }
question:
  asks: My consumer crashed. Why does its job take half a minute to come back?
  answer: >-
    {jobs.redelivered.count? The job stays hidden until its visibility timeout expires.|The job was not redelivered.}
    It completed {jobs.time.max} after it was enqueued.
  change: { options.lease: 5s }
  changed: >-
    The job {jobs.redelivered.count? was redelivered and|} completed {jobs.time.max} after it was enqueued. Heartbeats
    let longer jobs keep a short timeout.
experiment: { repeat: 5, vary: { options.lease: [30s, 10s, 2s, 300ms] }, measure: [jobs.time.max, jobs.redelivered.count] }
expect:
  invariants: true
  jobs.time.max: "> 30s"
