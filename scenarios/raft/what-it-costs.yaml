version: 2
name: The cost of running Raft in three availability zones
description: >-
  Three nodes in three zones survive the loss of any one zone, but every write crosses to two other zones. The report
  prices a million operations by machines, requests, disk syncs and cross-zone traffic. At twice the request rate, the
  machines' share halves and the others stay the same.
protocol: raft
options: { preVote: true }
nodes: { eu-a: 1, eu-b: 1, eu-c: 1 }
seed: 1
duration: 8s
network: { latency: 100us..300us, zones: { eu-eu: 500us..1ms } }
disk: { sync: lognormal(500us 2ms) }
workload:
  clients: 6
  rate: 200/s
  keys: { count: 50, distribution: zipf(0.99) }
  operations: { read: 70, write: 30 }
  values: { size: 1KiB }
  from: 1s
  until: 7s
faults:
  - { name: zone outage, at: 4s, for: 1s, crash: zone(eu-b) }
cost: { perMillionRequests: 0.40, perNodeHour: 0.096, perMillionSyncs: 0.05, perGBAcrossZones: 0.02 }
expect:
  linearizable: true
  availability: ">= 99%"
  cost.perMillionOperations: "< 1.50"
  cost.perMillionOperations.crossZone: "< 0.03"
