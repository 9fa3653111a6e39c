version: 1
name: The outage after a crash in five consensus protocols
description: >-
  The first of five nodes leads, and then crashes. The protocols with a leader serve no client until a timeout has
  replaced it. In EPaxos, a request to the crashed node waits for its retry, and the other nodes keep committing.
protocol: raft
nodes: 5
duration: 1600ms
network: { latency: uniform(0.5ms 1.5ms) }
workload: { clients: 5, rate: 100/s, keys: { count: 1000 }, operations: { write: 100 }, from: 400ms }
faults:
  - { name: only n1 starts the first election, at: 0s, for: 350ms, skew: { nodes: [n2, n3, n4, n5], stopped: true } }
  - { at: 800ms, crash: n1 }
slices:
  crash: { between: [800ms, 950ms] }
experiment:
  repeat: 5
  cells:
    raft: { protocol: raft }
    multi-paxos: { protocol: multi-paxos }
    viewstamped: { protocol: viewstamped }
    epaxos: { protocol: epaxos, workload.target: any }
    hotstuff: { protocol: hotstuff }
  measure: [unavailable.longest, latency.p50@crash, latency.max@crash]
