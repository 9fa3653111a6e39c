version: 1
name: A record takes a little longer than maxPollInterval, and ends between two heartbeats
protocol: kafka
roles: { controller: 1, broker: 1 }
options:
  replicationFactor: 1
  partitions: 1
  groupInitialRebalanceDelay: 0s
  processingTime: 1100ms
  maxPollInterval: 1s
duration: 2500ms
workload: { clients: { producer: 1, consumer: 1 }, script: [{ at: 500ms, client: producer-1, send: k1 }] }
expect: { invariants: true, poll.timeouts.count: ">= 1" }
