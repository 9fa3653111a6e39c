# Found by `splitbrain hunt` (hunt seed 2). Run this file with `splitbrain run` to reproduce the failure.
version: 2
name: raft violates “one leader”
description: A shrunk scenario in which raft violates “one leader”, with one fault (and one pin under `timing`). n2 has role "leader" (was "candidate"); n1 has role "leader"; n3 has role "follower".
protocol: raft
invariants: ../src/leaders.ts
nodes: 3
seed: 1
duration: 400ms
workload: { clients: 0 }
faults:
  - { at: 200ms, for: 1s, isolate: n1 }
timing:
  - { at: 0s, for: 75ms, node: n1, timer: election, takes: 150ms }
expect: { invariants: true }
writtenBy: 0.20.0
requiredInvariants: [ "one leader" ]
