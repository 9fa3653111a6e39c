version: 2
name: A retry budget prevents a retry storm
description: >-
  The cluster, load and 500 ms pause are those of raft/retry-storm, but each client may retry only one operation in ten,
  using a token bucket (Beyer et al., Site Reliability Engineering, chapter 21). Many operations issued during the pause
  time out, and later ones are served normally.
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
  retry: { after: 30ms, backoff: 0ms, budget: 10% }
  from: 1s
  until: 11s
faults:
  - { at: 4s, for: 500ms, pause: all }
expect:
  invariants: true
  linearizable: true
  availability: ">= 90%"
  unavailable.longest: "< 1s"
