version: 2
name: Two-phase commit blocks while its coordinator is down
description: >-
  The coordinator crashes while both participants are prepared. They cannot commit or abort alone, so they keep their
  locks and query the coordinator every 300 ms. It restarts two seconds later and resolves the transaction, and
  writes succeed again.
protocol: two-phase-commit
nodes: 3
duration: 5s
network: { latency: 10ms }
workload: { from: 0s, clients: 1, think: 0ms, keys: { count: 1 }, operations: { write: 1 }, target: sticky, until: 4s }
faults:
  - { at: 1030ms, for: 2s, crash: n1 }
expect:
  invariants: true
  unavailable.longest: ">= 2s"
