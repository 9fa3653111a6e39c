version: 2
name: A schema change during a rolling upgrade sends jobs to the dead-letter queue
description: >-
  Four instances both produce and consume jobs. Two are upgraded and immediately write a new schema that the other two
  cannot read. Those jobs fail until an upgraded worker receives them or they move to the dead-letter queue. After the
  upgrade an operator redrives them. The fix is an intermediate version that reads both schemas and writes the old one.
protocol: work-queue
options: { limit: 2 }
nodes: 2
duration: 30s
network: { latency: 1ms..5ms }
workload:
  from: 0s
  clients: 4
  rate: 60/s
  keys: { count: 1 }
  operations: { enqueue: 40, dequeue: 60 }
  until: 20s
  final: { after: 3s }
faults:
  - { name: upgrade the first two instances, at: 3s, for: 100ms, upgrade: [c1, c2], to: 3 }
  - { name: upgrade the other two, at: 13s, for: 100ms, upgrade: [c3, c4], to: 3 }
  - { name: redrive the dead-letter queue, at: 16s, redrive: all }
question:
  asks: I added a field to my messages. Why do some end up in the dead-letter queue?
  answer: >-
    {jobs.dead.count? Workers that are not upgraded yet cannot read the new schema.|In this run none did.}
    {jobs.dead.count} of {jobs.accepted.count job|jobs} moved to the dead-letter queue.
  change: { faults.0.to: 2 }
  changed: >-
    The upgraded instances read both schemas and still write the old one. {jobs.dead.count} of
    {jobs.accepted.count job|jobs} moved to the dead-letter queue.
expect:
  invariants: true
  delivered: true
  jobs.dead.count: "> 0"
