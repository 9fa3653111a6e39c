version: 2
name: Timestamps make delayed gossip harmless
description: >-
  For 3 s, messages between n1 and the other nodes are held while clients keep writing. They then arrive in one burst,
  with values that were overwritten long ago. Timestamps identify the newest value, so no replica goes back and all
  converge. With `--mutant last-heard-wins`, old values return.
protocol: lww-register
catches: last-heard-wins
options: { gossipPeriod: 100ms }
nodes: 5
seed: 1
duration: 10s
network: { latency: uniform(1ms 5ms) }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 60, write: 40 }
  target: sticky
  from: 1s
  until: 8s
faults:
  - { name: n1's messages are held, at: 3s, for: 3s, clog: n1 }
expect:
  linearizable: false
  readYourWrites: true
  monotonicReads: true
  converged: { within: 1s }
  availability: "== 100%"
