version: 2
name: Linearizable reads and majority writes under random faults
description: >-
  Five members go through random crashes, partitions and clock faults, with timeouts shortened so that they elect
  several primaries. With majority writes and linearizable reads, no acknowledged write is lost and no read is stale.
protocol: replica-set
options: { readConcern: linearizable, heartbeatInterval: 100ms, electionTimeout: 400ms, retryAfter: 200ms }
nodes: 5
duration: 12s
workload: { clients: 3, rate: 30/s, keys: { count: 3 }, until: 10s }
faults:
  - { between: [1s, 7s], random: { intensity: 50% } }
expect:
  linearizable: true
  writes.lost: "== 0"
  converged: { within: 2s }
  progress: { within: 3s }
