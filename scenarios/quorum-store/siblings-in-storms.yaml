version: 2
name: Siblings preserve every write under random faults
description: >-
  Each seed injects different random faults into a Riak-style store while clients read shopping carts and write them
  back. Final reads then check every cart on every node: it must contain each acknowledged value that no client has read
  and replaced, and no value that was replaced.
protocol: quorum-store-siblings
nodes: 5
duration: 14s
network: { latency: lognormal(1ms 20ms), loss: 1%, duplicate: 1% }
disk: { sync: lognormal(1ms 10ms) }
workload: { clients: 4, rate: 60/s, keys: { count: 15 }, operations: { read: 60, replace: 40 }, from: 500ms, until: 8s, final: { after: 2500ms } }
faults:
  - random: { intensity: 40%, phases: true }
expect:
  invariants: true
  eventual: true
  converged: { within: 5s }
