version: 2
name: Repeated failovers under random faults
description: >-
  Every few seconds the primary is partitioned or crashes, and a backup is promoted. Random faults also affect a
  minority of the controllers. With majority replication and fencing, no acknowledged write is lost.
protocol: primary-backup
roles: { controller: 3, database: 3 }
duration: 20s
network: { latency: lognormal(2ms 10ms), loss: 0.5% }
workload: { clients: 4, rate: 60/s, keys: { count: 2 }, target: any, until: 16s }
faults:
  - { every: 3s..5s, between: [1s, 13s], for: 1500ms..2s, isolate: role(primary) }
  - { every: 4s..6s, between: [2s, 13s], for: 500ms..2s, crash: role(primary) }
  - { between: [1s, 12s], random: { nodes: role(controller), atMost: minority, intensity: 30% } }
expect:
  writes.lost: "== 0"
  converged: { within: 3s }
