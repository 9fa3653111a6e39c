version: 2
name: Users miss their own writes on read replicas
description: >-
  Each user saves a change and loads the page again. Reads go to two replicas that apply each write about 100 ms late,
  so the page often shows the old value. If the session carries its log position, the replica waits until it has applied
  that position, and the user always sees the change.
protocol: primary-backup-kv
options: { replication: asynchronous, readFrom: backups, applyLag: exponential(100ms) }
roles: { controller: 3, database: 3 }
duration: 20s
network: { latency: 500us }
workload:
  clients: 2
  think: 50ms..150ms
  keys: { count: 1 }
  operations: { write: 1, read: 1 }
  inTurn: true
  retry: { after: 1s }
  timeout: 2s
  from: 1s
question:
  asks: I read from replicas. How often does a user see old data, and what does it cost to prevent that?
  answer: >-
    {staleness.share} of the reads returned an overwritten value. The 99th percentile of read latency was
    {latency.read.p99}.
  change: { options.staleReads: wait-for-position }
  changed: >-
    {staleness.share} of the reads missed another user's write. The 99th percentile of read latency was
    {latency.read.p99}.
expect:
  readYourWrites: false
