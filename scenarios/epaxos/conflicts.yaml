version: 2
name: Conflicting commands take the slow path and form dependency cycles
description: >-
  Clients in three regions write to their nearest node. A write without a concurrent conflict commits in one round trip
  to the nearest other region. Two concurrent writes to one key can each become a dependency of the other. They then
  need a second round trip, and all nodes execute them in the same order. With `--set workload.keys.count=1000`, nearly
  every commit is fast.
protocol: epaxos
nodes: { eu: 1, us: 1, ap: 1 }
duration: 4s
network:
  latency: 500us
  zones: { eu-us: 20ms, us-ap: 30ms, eu-ap: 40ms }
workload:
  from: 0s
  clients: 3
  at: { eu: 1, us: 1, ap: 1 }
  target: nearest
  rate: 30/s
  keys: { count: 2 }
  operations: { read: 20, write: 80 }
  until: 3s
expect:
  invariants: true
  linearizable: true
  converged: true
  commits.slow.count: "> 0"
  execution.component.max: ">= 2"
