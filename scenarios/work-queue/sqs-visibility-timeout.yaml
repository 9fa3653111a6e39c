version: 2
name: SQS with a 30-second visibility timeout and jobs of up to 45 seconds
description: >-
  Ten workers long poll an SQS standard queue with maxReceiveCount 5. A job arrives every ten seconds on average and
  takes between 5 and 45 seconds. Jobs that outlast the visibility timeout are redelivered and cause duplicates, and
  those that outlast it five times move to the dead-letter queue.
protocol: work-queue
options:
  lease: 30s # VisibilityTimeout
  work: 5s..45s
  workers: 10
  wait: 20s # WaitTimeSeconds
  limit: 5 # maxReceiveCount
  limitCounts: receives
  renew: false # no ChangeMessageVisibility heartbeat
  once: false # the handler is not idempotent
  fencing: false
nodes: 2
duration: 35m
network: { latency: 2ms..10ms }
workload: { from: 0s, clients: 1, rate: 0.1/s, keys: { count: 1 }, operations: { enqueue: 100 }, until: 30m }
question:
  asks: Does our SQS visibility timeout cause duplicates?
  answer: >-
    {jobs.duplicated.count? Yes.|Not in this run.} {jobs.duplicated.count} of {jobs.accepted.count job|jobs} took effect
    more than once, and {jobs.dead.count} moved to the dead-letter queue.
  change: { options.lease: 60s }
  changed: >-
    {jobs.duplicated.count? It still does.|Not in this run.} {jobs.duplicated.count} of
    {jobs.accepted.count job|jobs} took effect more than once, and {jobs.dead.count} moved to the dead-letter queue.
experiment:
  repeat: 1
  vary: { options.lease: [30s, 40s, 60s], options.renew: [false, true] }
  measure: [jobs.duplicated.count, jobs.dead.count, jobs.time.max]
expect:
  invariants: off # this store has no fencing tokens to check
  jobs.duplicated.count: "> 0"
