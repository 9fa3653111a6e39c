version: 1
name: A producer crashes in a transaction and does not return
protocol: kafka
roles: { controller: 1, broker: 1 }
options:
  replicationFactor: 1
  partitions: 1
  groupInitialRebalanceDelay: 0s
  transactional: true
  isolationLevel: read_committed
  transactionInterval: 2s
  transactionTimeout: 1s
  transactionCleanupInterval: 200ms
  brokerHeartbeatInterval: 100ms
duration: 3s
workload: { clients: { producer: 1, consumer: 1 }, rate: 20/s, keys: { count: 1 }, until: 800ms }
faults: [{ at: 900ms, crash: producer-1 }]
expect: { invariants: true, transactions.expired.count: "== 1" }
