version: 2
name: "Redis Sentinel, 2013: split brain loses over half of the acknowledged writes"
description: >-
  Jepsen partitions five Redis nodes, each with a Sentinel, into two and three. The primary is in the minority and keeps
  acknowledging writes from all five clients. The majority promotes a second primary and three clients move to it, while
  two keep writing to the old one. When the partition heals, the old primary is demoted and its writes are discarded.
protocol: primary-backup
options: { replication: asynchronous, fencing: false, deadAfter: 7500ms }
roles: { controller: 5, database: 5 }
duration: 22s
network: { latency: 1ms..5ms }
workload: { clients: 5, rate: 100/s, arrivals: regular, keys: { count: 1 }, operations: { add: 100 }, until: 20s }
faults:
  - at: 500ms
    for: 16350ms
    partition: [[database-1, database-2, controller-1, controller-2], rest]
  - name: client failover
    when: primary.promoted
    for: 8s
    block: { from: [c3, c4, c5], to: [database-1, database-2] }
expect:
  invariants: true
  writes.lost: "> 1000"
incident:
  date: 2013-05-18
  source: https://aphyr.com/posts/283-jepsen-redis
  reported: { operations.invoked: 2000, operations.ok: 1998, writes.lost: 1126 }
  fitted:
    operations.invoked: the write rate and the length of the run
    writes.lost: the failover delay (deadAfter)
  differences: >-
    We timed the partition to span writes 50 to 1,685, the first and last that Jepsen lost. Sentinel notifies clients of
    a new primary; here a blocked link makes them look for it. The fix is ours and is not a Redis setting: the old
    primary acknowledges nothing without a majority, so writes time out until the failover.
  cure: { options.replication: majority }
  cured: { invariants: true, writes.lost: "== 0" }
