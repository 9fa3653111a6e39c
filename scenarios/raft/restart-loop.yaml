version: 2
name: Two of three nodes are in a restart loop
description: >-
  n1 is restarted every 500 ms, as by an overeager health check. n2 crashes repeatedly and is down a third of the time.
  Both have little time to catch up. The cluster makes progress whenever two nodes are up, and no acknowledged write is
  lost.
protocol: raft
nodes: 3
seed: 1
duration: 12s
network: { latency: lognormal(1ms 5ms) }
disk: { sync: lognormal(500us 5ms), write: 20us }
workload:
  clients: 3
  rate: 150/s
  keys: { count: 4, distribution: uniform }
  operations: { read: 50, write: 40, cas: 10 }
  from: 500ms
  until: 10500ms
faults:
  - { name: restart loop, every: 500ms, between: [1s, 10s], restart: n1 }
  - { name: crash loop, every: 550ms..650ms, between: [1s, 10s], for: 200ms, crash: n2 }
expect:
  linearizable: true
  converged: { within: 1s }
  availability: ">= 95%"
  nodes.crashes: ">= 25"
