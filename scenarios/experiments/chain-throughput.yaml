version: 2
name: "Chain replication: reading from any server helps only when updates are rare"
description: >-
  Figure 4 of van Renesse and Schneider, “Chain replication for supporting high throughput and availability” (OSDI
  2004): 25 clients with one outstanding request each, and the paper's service times. The paper finds that the chain's
  throughput does not depend on its length, and that inconsistent reads from any server are faster only up to 15%
  updates. Beyond that the head is the bottleneck, and the reads that it serves delay updates. The paper prints no
  values for its curves, so only these findings can be compared.
protocol: chain
options: { confirm: false, heartbeat: 1m, deadAfter: 10m, patience: 10m, config: { heartbeat: 10s, electionTimeout: 20s..40s } }   # no node fails
roles: { controller: 3, server: 3 }
seed: 1
duration: 21s
network: { latency: 1ms }
disk: { sync: 0s }
cpu: { perMessage: 0s, messages: { Write: 50ms, Forward: 20ms, Read: 5ms } }
workload: { clients: 25, think: 0s, timeout: 1m, from: 1s, until: 21s }
experiment:
  repeat: 5
  vary:
    workload.operations:
      0 %: { read: 100 }
      5 %: { read: 95, write: 5 }
      10 %: { read: 90, write: 10 }
      15 %: { read: 85, write: 15 }
      20 %: { read: 80, write: 20 }
      30 %: { read: 70, write: 30 }
      50 %: { read: 50, write: 50 }
    options.reads: [tail, any]
    roles.server: [2, 3, 10]
  measure: [operations.perSecond, linearizable]
  plot: { line: operations.perSecond, by: [workload.operations, options.reads, roles.server], y: log }
expect: { invariants: true, linearizable: off }
