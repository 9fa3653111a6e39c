version: 2
name: "GitHub, 2018: a 43-second partition causes a MySQL split brain"
description: >-
  Maintenance disconnects the US East data centre for 43 seconds. Orchestrator, the failover tool, still has a Raft
  majority in the west and in the cloud, and promotes a western database. The eastern primary is not fenced and keeps
  accepting writes from its region. When the partition heals, each primary has writes that the other lacks.
protocol: primary-backup
options: { replication: asynchronous, fencing: false, heartbeat: 500ms, deadAfter: 2s }
roles: { controller: { east: 1, west: 1, cloud: 1 }, database: { east: 2, west: 2 } }
duration: 54s
network: { latency: 1ms..3ms, zones: { east-west: 30ms, east-cloud: 15ms, west-cloud: 30ms } }
workload: { from: 0s, clients: 4, at: { east: 2, west: 2 }, rate: 45/s, keys: { count: 1 }, operations: { add: 100 }, until: 51s }
faults:
  - name: maintenance
    at: 5s
    for: 43s
    partition: [[zone(east), c1, c2], [zone(west), zone(cloud), c3, c4]]
expect:
  invariants: true
  writes.lost: "> 800"
incident:
  date: 2018-10-21
  source: https://github.blog/2018-10-30-oct21-post-incident-analysis/
  reported:
    writes.lost: 954
    note: one busy cluster had 954 unreplicated writes, and the service was degraded for 24 hours and 11 minutes
  fitted: { writes.lost: the write rate }
  differences: >-
    GitHub kept its unreplicated writes for reconciliation; ours are rolled back. The day of recovery is not simulated.
    GitHub's fix was to stop promoting across regions. Ours is fencing, which limits the loss to the writes accepted
    before the lease expires.
  cure: { options.fencing: true }
  cured: { invariants: true, writes.lost: "< 100" }
