version: 2
name: "Failover with asynchronous replication loses acknowledged writes"
description: >-
  A primary replicates asynchronously, as MySQL, PostgreSQL and Redis do by default, to two backups in a region 40 ms
  away. Its region goes offline: the link fails and the primary crashes. The writes that were still in flight had been
  acknowledged, but the promoted backup never receives them, and the old primary rolls them back when it returns.
protocol: primary-backup
options: { replication: asynchronous }
roles: { controller: 3, database: { near: 1, far: 2 } }
duration: 12s
network: { latency: 1ms..3ms, zones: { near-far: 40ms } }
workload: { from: 0s, clients: 10, rate: 300/s, keys: { count: 1 }, operations: { add: 100 }, until: 9s }
faults:
  - { at: 6s, for: 3s, isolate: role(primary) }
  - { at: 6s, for: 3s, crash: role(primary) }
question:
  asks: My database has replicas. How many acknowledged writes does a failover lose?
  answer: >-
    The failover lost {writes.lost acknowledged write|acknowledged writes}. Median write latency was {latency.p50}.
  change: { options.replication: semi-synchronous }
  changed: >-
    {writes.lost? The failover still lost acknowledged writes|No acknowledged write was lost}. Each write waits for one
    backup, and median write latency was {latency.p50}.
experiment:
  repeat: 5
  vary: { options.replication: [asynchronous, semi-synchronous, majority, synchronous] }
  measure: [writes.lost, latency.p50, unavailable.longest]
expect:
  invariants: true
  writes.lost: "> 0"
