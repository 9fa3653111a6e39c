version: 2
name: The outage after a crash in five consensus protocols
description: >-
  The first of five nodes leads, and then crashes. The protocols with a leader serve no client until a timeout has
  replaced it. In EPaxos, a request to the crashed node waits for its retry, and the other nodes keep committing.
protocol: raft
nodes: 5
duration: 1600ms
network: { latency: uniform(0.5ms 1.5ms), fifo: true }
workload: { clients: 5, rate: 100/s, keys: { count: 1000 }, operations: { write: 100 }, from: 400ms }
faults:
  - { at: 800ms, crash: n1 }
slices:
  crash: { between: [800ms, 950ms] }
experiment:
  repeat: 5
  cells:
    raft: { protocol: raft, options: { preferredLeader: n1 } }
    multi-paxos: { protocol: multi-paxos, options: { preferredLeader: n1 } }
    viewstamped: { protocol: viewstamped, options: { preferredLeader: n1 } }
    epaxos: { protocol: epaxos, workload.target: any }
    hotstuff: { protocol: hotstuff, options: { preferredLeader: n1 } }
  measure: [unavailable.longest, latency.p50@crash, latency.max@crash]
