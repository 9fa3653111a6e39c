# Found by `splitbrain hunt` (hunt seed 13). Run this file with `splitbrain run` to reproduce the failure.
version: 2
name: lease.ts violates “at most one unexpired lease”
description: A shrunk scenario in which lease.ts violates “at most one unexpired lease”, with two faults. n1 has leaseUntil 59.507177603s (was null); n2 has leaseUntil null; n3 has leaseUntil 29.462498197s; now is 30.508177603s; n1's clock shows 30.508177603s; n3's clock shows 29.008177603s (1.5s behind).
protocol: ../src/lease.ts
nodes: 3
seed: 1
duration: 30.6s
workload: { clients: 0 }
faults:
  - { at: 500ms, for: 30s, isolate: n3 }
  - { at: 30.5s, for: 1s, skew: { nodes: n3, by: -1.5s, reset: true } }
expect: { invariants: true }
writtenBy: 0.19.0
