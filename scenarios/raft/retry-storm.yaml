version: 2
name: "Retry storm: a 500 ms pause causes permanent overload of a Raft cluster"
description: >-
  Clients retry immediately if they get no response within 30 ms. All nodes pause for 500 ms. When they resume, the
  backlog delays every response beyond 30 ms, which causes more retries, and full inboxes shed votes and heartbeats too.
  The cluster stays down for as long as the load lasts: a metastable failure (Bronson et al., HotOS 2021).
  raft/retry-budget shows the fix.
protocol: raft
nodes: 3
seed: 1
duration: 12s
network: { latency: uniform(500us 1500us) }
disk: { sync: 200us }
cpu: { perMessage: 1ms, inbox: 200 }
workload:
  clients: 20
  rate: 180/s
  keys: { count: 10, distribution: uniform }
  operations: { read: 50, write: 50 }
  target: leader
  retry: { after: 30ms, backoff: 0ms }
  from: 1s
  until: 11s
faults:
  - { at: 4s, for: 500ms, pause: all }
expect:
  invariants: true
  linearizable: true
  availability: "< 40%"
  unavailable.longest: "> 6s"
