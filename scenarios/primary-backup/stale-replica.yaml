version: 2
name: A backup that was down is promoted, and the writes that it missed are lost
description: >-
  Two databases replicate asynchronously. The backup is down from 2 to 14 seconds, while the primary keeps acknowledging
  writes. The primary crashes at 12 seconds, so the backup is promoted as soon as it returns, without the writes of those
  ten seconds. The loss depends on the length of the backup's downtime, and not on the usual replication lag.
protocol: primary-backup
options: { replication: asynchronous }
roles: { controller: 3, database: 2 }
duration: 22s
workload: { from: 0s, clients: 2, rate: 10/s, arrivals: regular, operations: [add], until: 19s }
faults:
  - { at: 2s, for: 12s, crash: database-2 }
  - { at: 12s, for: 5s, crash: database-1 }
question:
  asks: What if my primary fails while its only backup is down?
  answer: The backup returns first and is promoted, so {writes.lost} acknowledged writes are lost.
  change: { faults.0.for: 6s }
  changed: If the backup has caught up before the primary fails, the number of lost writes is {writes.lost}.
expect:
  invariants: true
  writes.lost: "> 90"
