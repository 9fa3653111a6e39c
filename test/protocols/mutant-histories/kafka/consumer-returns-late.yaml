version: 1
name: Retention deletes records while the only consumer is down
protocol: kafka
roles: { controller: 1, broker: 1 }
options:
  replicationFactor: 1
  partitions: 1
  groupInitialRebalanceDelay: 0s
  retention: 600ms
  retentionCheckInterval: 100ms
  segment: 300ms
  autoOffsetReset: none
  initialOffsets: true
  staticMembership: true
  commit: after
duration: 4s
workload: { clients: { producer: 1, consumer: 1 }, rate: 10/s, arrivals: regular, keys: { count: 1 }, until: 3500ms }
faults: [{ at: 1s, for: 2s, crash: consumer-1 }]
expect: { invariants: true, consumers.failed.count: "== 1", delivered: off }
