# Found by `splitbrain hunt` (hunt seed 1). Run this file with `splitbrain run` to reproduce the failure.
version: 2
name: stall.ts violates “progress”
description: "A shrunk scenario in which stall.ts violates “progress”, with one operation. c1 stalled: it completed no new operation between the start of the run and the end of the run (2.300s); the limit is 2s. It is no excuse that no client had sound links to the cluster: a copy of the run with sound links, disks and CPUs did not recover in 60s."
protocol: ../src/stall.ts
nodes: 1
seed: 1
duration: 6s
network: { latency: 700ms }
workload:
  clients: 1
  target: any
  timeout: 1s
  retry: { after: 300ms, backoff: 10ms, max: 150ms }
  script:
    - { at: 1s, client: c1, read: k1 }
  until: 2.2s
  insist: { "at": "2.3s", "every": "100ms", "times": 22, "client": "c1", "operation": "read", "key": "k1", "to": "n1" }
expect: { progress: { within: 2s, ifApplies: true } }
faults:
  - { "at": "2.3s", "heal": "network" }
  - { "at": "2.3s", "heal": "disk" }
writtenBy: 0.20.0
