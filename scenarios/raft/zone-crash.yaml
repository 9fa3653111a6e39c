version: 2
name: Raft survives the loss of a zone
description: >-
  Five nodes are spread over three zones: two in eu, two in us and one in ap. Twice, a whole zone loses power and its
  nodes lose their unsynced writes. No zone holds a majority, so the remaining nodes elect a leader if necessary and
  continue. With three nodes in one zone, that zone's outage would stop the cluster.
protocol: raft
nodes: { eu: 2, us: 2, ap: 1 }
seed: 1
duration: 14s
network:
  latency: 500us..1500us
  zones: { eu-us: 40ms, eu-ap: 90ms, us-ap: 70ms }
options: { electionTimeout: 600ms..1200ms, heartbeat: 150ms }
workload:
  clients: 3
  rate: 60/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 2s
  until: 12s
faults:
  - { name: eu outage, at: 4s, for: 2s, crash: zone(eu) }
  - { name: us outage, at: 8s, for: 2s, crash: zone(us) }
expect:
  linearizable: true
  converged: { within: 2s }
  nodes.crashes: "== 4"
