version: 2
name: A poison message blocks its FIFO message group
description: >-
  Each key is a message group of a FIFO queue, as in SQS. One job fails on every attempt, and the jobs behind it wait
  until it moves to the dead-letter queue. That takes five attempts with exponential backoff. Other keys are unaffected.
protocol: work-queue
options: { order: key, poison: 20, backoff: 1s, limit: 5, workers: 1, wait: 20s }
nodes: 2
duration: 30s
network: { latency: 1ms..5ms }
workload: { from: 0s, clients: 10, rate: 40/s, keys: { count: 4 }, operations: { enqueue: 100 }, until: 25s }
question:
  asks: One message cannot be processed. What happens to the others?
  answer: >-
    In a FIFO queue, the jobs behind it wait until it is dead-lettered. The slowest took {jobs.time.max}, while the
    median of all jobs was {jobs.time.p50}.
  change: { options.order: none }
  changed: >-
    Without ordering, other jobs do not wait for it. The slowest took {jobs.time.max}, and the median was
    {jobs.time.p50}.
experiment: { repeat: 5, vary: { options.limit: [5, 1, 2, 3, 4] }, measure: [jobs.time.max, jobs.time.p99] }
expect:
  invariants: true
  jobs.dead.count: "== 1"
  jobs.time.max: "> 10s"
