version: 2
name: Raft across two regions
description: >-
  Three nodes are in two European zones and two are in the US, 40 ms away. A European leader commits within a few
  milliseconds, but US clients pay a transatlantic round trip for every operation. The US region and its clients are
  then partitioned for 3 seconds. Its two nodes are a minority, so those clients are not served, while Europe is
  unaffected. Elections ignore location: if a US node wins, every operation is slow.
protocol: raft
options: { electionTimeout: 400ms..800ms, heartbeat: 100ms, preVote: true, checkQuorum: true }
nodes: { eu: { a: 2, b: 1 }, us: 2 }
seed: 2
duration: 12s
network:
  latency: 300us..500us
  zones: { eu: 500us..1ms, eu-us: lognormal(40ms 50ms) }
workload:
  clients: 4
  at: { eu-a: 2, us: 2 }
  rate: 100/s
  target: leader
  keys: { count: 10, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 2s
  until: 10s
faults:
  - { name: transatlantic link failure, at: 5s, for: 3s, partition: [[zone(us)], rest] }
expect:
  linearizable: true
  converged: { within: 2s }
  availability: ">= 75%"
