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
  transactionInterval: 300ms
  transactionTimeout: 1s
  transactionCleanupInterval: 200ms
  brokerHeartbeatInterval: 100ms
duration: 3s
workload: { clients: { producer: 1, consumer: 1 }, rate: 50/s, arrivals: regular, keys: { count: 1 }, until: 1s }
faults: [{ when: transaction.ended, after: 100ms, crash: producer-1 }]
expect: { invariants: true, transactions.expired.count: "== 1" }
