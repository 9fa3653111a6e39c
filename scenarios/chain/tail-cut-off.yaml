version: 2
name: A partitioned tail returns stale reads
description: >-
  Chain replication assumes that an unresponsive server has crashed. This tail is only partitioned from the other nodes,
  and clients can still reach it. The chain continues without it, and it keeps returning stale values. With `confirm:
  true`, the default, the tail checks with the controllers before each read and so does not respond.
protocol: chain
options: { confirm: false }
roles: { controller: 3, server: 3 }
duration: 8s
network: { latency: uniform(1ms 5ms) }
workload: { from: 0s, clients: 4, rate: 100/s, keys: { count: 3 }, until: 7s }
faults:
  - { at: 2s, for: 3s, isolate: role(tail) }
expect:
  invariants: true
  linearizable: false
