version: 2
name: "Chain reconfiguration: the tail and head crash, and a server joins"
description: >-
  The tail crashes, and later the head. The controllers detect each failure and use Raft to agree on a chain without
  that server. A restarted server rejoins at the tail and copies the history. Finally a new server joins. Each crash
  blocks clients for about half a second, which is the failure detection timeout (`deadAfter`).
protocol: chain
roles: { controller: 3, server: 3 }
duration: 12s
network: { latency: uniform(1ms 5ms), loss: 1% }
workload: { from: 0s, clients: 3, rate: 100/s, keys: { count: 3 }, until: 10s }
faults:
  - { at: 2s, for: 1500ms, crash: role(tail) }
  - { at: 5s, for: 1500ms, crash: role(head) }
  - { at: 8s, join: server-4 }
expect:
  linearizable: true
  converged: { within: 1s }
  unavailable.longest: "< 1s"
