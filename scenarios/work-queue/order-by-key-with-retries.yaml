version: 2
name: Retries reorder the jobs of a key
description: >-
  One attempt in ten fails and is retried after a backoff. Meanwhile another worker completes the next job of the same
  key, so an order could be cancelled before it is placed. Concurrent workers also reorder some jobs that never fail. A
  FIFO queue with one message group per key keeps the order, at the cost of latency.
protocol: work-queue
options: { order: none, failures: 10%, backoff: 200ms, limit: 20, wait: 200ms }
nodes: 2
duration: 18s
network: { latency: 1ms..5ms }
workload: { from: 0s, clients: 15, rate: 200/s, keys: { count: 5 }, operations: { enqueue: 40, dequeue: 60 }, timeout: 2s, until: 12s }
question:
  asks: How do I retry without breaking the order of each key?
  answer: >-
    Use a FIFO queue. {jobs.overtook.count? Without one,|In this run,} {jobs.overtook.count} of
    {jobs.accepted.count job|jobs} completed before an earlier job of the same key. The p99 time to completion was
    {jobs.time.p99}.
  change: { options.order: key }
  changed: >-
    With one job of each key in flight, {jobs.overtook.count} of {jobs.accepted.count job|jobs} completed out of order.
    The p99 time to completion was {jobs.time.p99}.
experiment: { repeat: 5, vary: { options.order: [none, key], options.failures: [10%, 1%, 5%, 20%] }, measure: [jobs.overtook.count, jobs.time.p99] }
expect:
  invariants: true
  delivered: true
  jobs.overtook.count: "> 0"
