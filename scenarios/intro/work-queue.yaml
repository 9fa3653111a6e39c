version: 2
name: A queue delivers a job again when its worker crashes
description: >-
  A received job stays in the queue, hidden by a one-second lease. The worker c1 crashes before it finishes. c2 gets
  nothing while the lease lasts. Then it receives the same job, and completes it.
protocol: work-queue
nodes: 2
options: { work: 400ms }
duration: 3800ms
network: { latency: 15ms..20ms }
workload:
  clients: 2
  script:
    - { at: 1s, client: c1, enqueue: k1, value: 1 }
    - { at: 1300ms, client: c1, dequeue: k1, returns: 1 }
    - { at: 1800ms, client: c2, dequeue: k1, returns: null }
    - { at: 2900ms, client: c2, dequeue: k1, returns: 1 }
faults:
  - { at: 1500ms, crash: c1 }
expect:
  invariants: true
  work.jobs.completed: "== 1"
  work.jobs.lost: "== 0"
