version: 2
name: "etcd, 2020: a distributed lock without fencing tokens loses updates"
description: >-
  Five clients increment one counter under a lock: they read it, work for up to 2 seconds, and write it back. The lock
  has a 2-second lease that its holder renews. A paused client loses the lock to another, resumes, and overwrites the
  other's acknowledged updates. The fix is a fencing token, which lets the store reject the late write.
protocol: work-queue
options: { order: key, limit: 1, lease: 2s, work: 0s..2s, fencing: false, wait: 1m }
nodes: 2
duration: 7m
network: { latency: 1ms..2ms }
workload:
  from: 0s
  clients: 5
  think: 1ms
  keys: { count: 1 }
  operations: { enqueue: 1, dequeue: 1 }
  inTurn: true
  timeout: 1m
  until: 410s
faults:
  - { every: 25s, between: [5s, 410s], for: 5700ms, pause: c1 }
  - { every: 25s, between: [10s, 410s], for: 5700ms, pause: c2 }
  - { every: 25s, between: [15s, 410s], for: 5700ms, pause: c3 }
  - { every: 25s, between: [20s, 410s], for: 5700ms, pause: c4 }
  - { every: 25s, between: [25s, 410s], for: 5700ms, pause: c5 }
expect:
  invariants: false
  effects.lost.last: "> 2%"
incident:
  date: 2020-01-30
  source: https://jepsen.io/analyses/etcd-3.4.3
  reported: { effects.lost.last: 18%, note: about 18% of acknowledged updates were lost }
  fitted: { effects.lost.last: the length of each pause (5.7 s) }
  differences: >-
    Jepsen added elements to a set. As in its test, a process is paused every 5 seconds; here it is always a client. The
    lock is the lease on a work-queue key, not etcd's lock API, so each update is a job, and an update whose lease
    expires counts under jobs.dead.
  cure: { options.fencing: true }
  cured: { invariants: true, effects.lost.last: "== 0%" }
