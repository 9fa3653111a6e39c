version: 2
name: Patroni's synchronous mode delays a failover to avoid losing writes
description: >-
  The primary and its synchronous standby crash together, while the third database is missing a second of writes. As
  with PostgreSQL under Patroni's synchronous_mode, only the synchronous standby may be promoted, so writes stop until
  it returns and none is lost. With `--set options.replication=semi-synchronous`, the third database is promoted sooner
  and acknowledged writes are lost.
protocol: primary-backup
options: { replication: synchronous-standby }
roles: { controller: 3, database: 3 }
duration: 12s
network: { latency: 1ms..3ms }
workload: { from: 0s, clients: 4, rate: 100/s, keys: { count: 1 }, operations: { add: 100 }, until: 10s }
faults:
  - { name: replication failure, at: 2s, for: 1500ms, block: { from: database-1, to: database-3 } }
  - { at: 3s, for: 6s, crash: database-1 }
  - { at: 3s, for: 4s, crash: database-2 }
expect:
  invariants: true
  writes.lost: "== 0"
  failovers.count: "== 1"
  unavailable.longest: "> 4s"
