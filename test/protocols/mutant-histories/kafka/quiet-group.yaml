version: 1
name: A group stops committing because the topic is quiet
protocol: kafka
roles: { controller: 1, broker: 1 }
options:
  replicationFactor: 1
  partitions: 1
  groupInitialRebalanceDelay: 0s
  offsetsRetention: 200ms
  offsetsRetentionCheckInterval: 100ms
  commit: after
duration: 2s
workload: { clients: { producer: 1, consumer: 1 }, rate: 10/s, keys: { count: 1 }, until: 1s }
expect: { invariants: true }
