version: 2
name: Prefetched messages expire before a worker starts them
description: >-
  A subscriber buffers up to 100 messages, as a Pub/Sub client may. Each takes half a second, far less than the
  ten-second acknowledgement deadline, but after a burst most wait longer than that in the buffer. They are redelivered
  into the same buffer, and their late acknowledgements are ignored. The fix is a buffer that drains within the deadline.
protocol: work-queue
options:
  { workers: 1, prefetch: 100, work: 500ms, lease: 10s, limit: 100, renew: false, once: false, fencing: false, wait: 20s }
nodes: 2
duration: 50s
workload: { clients: 1, rate: 40/s, keys: { count: 1 }, operations: { enqueue: 100 }, until: 1s }
question:
  asks: Every job is much shorter than its deadline. Why are there duplicates after a burst?
  answer: >-
    {jobs.duplicated.count? Their leases expired in the buffer.|There were none in this run.} {jobs.duplicated.count} of
    {jobs.accepted.count job|jobs} took effect more than once.
  change: { options.prefetch: 10 }
  changed: >-
    With a smaller buffer, {jobs.duplicated.count} of {jobs.accepted.count job|jobs} took effect more than once.
expect:
  invariants: off # this store has no fencing tokens to check
  jobs.duplicated.count: "> 0"
