version: 2
name: Jobs that outlast the visibility timeout run twice
description: >-
  The visibility timeout (the lease) is 300 ms, and jobs take up to 500 ms. When it expires, the queue redelivers the job
  to a second worker while the first is still running it. Nothing fails, yet both write a result. A heartbeat that
  extends the timeout prevents the duplicates.
protocol: work-queue
options: { lease: 300ms, renew: false, work: 100ms..500ms, wait: 1s, limit: 20, fencing: false, once: false }
nodes: 2
duration: 20s
network: { latency: 1ms..5ms }
workload: { from: 0s, clients: 10, rate: 20/s, keys: { count: 1 }, operations: { enqueue: 40, dequeue: 60 }, timeout: 3s, until: 18s }
question:
  asks: Nothing has failed. Why do jobs run twice?
  answer: >-
    {jobs.duplicated.count? The visibility timeout expires while they are still running.|In this run they did not.}
    {jobs.duplicated.count} of {jobs.accepted.count job|jobs} took effect more than once.
  change: { options.renew: true }
  changed: >-
    Heartbeats extend the timeout, {jobs.duplicated.count? but|and} {jobs.duplicated.count} of
    {jobs.accepted.count job|jobs} took effect more than once.
experiment: { repeat: 5, vary: { options.lease: [300ms, 100ms, 200ms, 400ms, 600ms] }, measure: [jobs.duplicated.count, jobs.time.p99] }
expect:
  invariants: false
  jobs.duplicated.count: "> 0"
