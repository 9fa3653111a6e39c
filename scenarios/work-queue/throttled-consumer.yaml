version: 2
name: A throttled consumer sends good messages to the dead-letter queue
description: >-
  AWS Lambda's poller keeps receiving from SQS while the function is at its reserved concurrency, here two. Each refused
  message has used up a receive, and after three it is dead-lettered although no worker has seen it. The fix is to limit
  the poller too, as the event source's maximum concurrency does.
protocol: work-queue
options: { workers: 2, whenBusy: refuse, work: 1s, lease: 6s, limit: 3, limitCounts: receives, renew: false, wait: 20s }
nodes: 2
duration: 30s
workload: { clients: 1, rate: 40/s, keys: { count: 1 }, operations: { enqueue: 100 }, until: 1s }
question:
  asks: Our function never fails. Why does a burst of messages end up in the dead-letter queue?
  answer: >-
    {jobs.refused.count? The busy consumer refused them.|None was refused in this run.} It refused {jobs.refused.count}
    receives, and {jobs.dead.count} of {jobs.accepted.count job|jobs} moved to the dead-letter queue.
  change: { options.whenBusy: wait }
  changed: >-
    The poller waits for a free worker, and {jobs.dead.count} of {jobs.accepted.count job|jobs} moved to the dead-letter
    queue.
expect:
  invariants: true
  jobs.dead.count: "> 0"
