version: 2
name: Duplicate messages and client retries are applied once
description: >-
  For 5 seconds, half of the messages between nodes are delivered twice, often out of order. Clients retry after 20 ms
  without a response. Raft's message handlers are idempotent, and each session's sequence numbers keep a write from
  being applied twice.
protocol: raft
nodes: 3
seed: 1
duration: 10s
network: { latency: lognormal(2ms 20ms) }
workload:
  from: 0s
  clients: 4
  rate: 120/s
  keys: { count: 2, distribution: uniform }
  operations: { read: 30, write: 30, cas: 40 }
  retry: { after: 20ms }
  until: 9s
faults:
  - { at: 2s, duplicate: { nodes: all, rate: 50% } }
  - { at: 7s, heal: all }
expect:
  invariants: true
  linearizable: true
  converged: { within: 1s }
  messages.duplicated: ">= 1000"
  operations.retries: ">= 50"
