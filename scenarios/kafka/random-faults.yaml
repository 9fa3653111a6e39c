version: 2
name: Kafka with safe settings under random faults
description: >-
  Brokers, controllers and clients crash, pause and are partitioned at random. With acks=all, min.insync.replicas=2,
  idempotence and a flush before each response, no acknowledged record may be lost, duplicated or reordered. Timeouts
  are much shorter than Kafka's, so that the run is short.
protocol: kafka
options:
  minInsyncReplicas: 2
  flushMessages: 1
  brokerHeartbeatInterval: 100ms
  brokerSessionTimeout: 400ms
  replicaLagTimeMax: 400ms
  fetchMaxWait: 200ms
  requestTimeout: 400ms
  heartbeatInterval: 200ms
  sessionTimeout: 700ms
  groupMinSessionTimeout: 500ms
  groupInitialRebalanceDelay: 0s
  autoCommitInterval: 300ms
  metadata: { electionTimeout: 200ms..400ms, heartbeat: 100ms }
duration: 7s
workload: { clients: { producer: 2, consumer: 2 }, rate: 30/s, until: 4s, final: { after: 1500ms } }
faults: [{ between: [500ms, 4s], random: { intensity: 40% } }]
expect:
  invariants: true
  delivered: true
