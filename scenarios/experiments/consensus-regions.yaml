version: 2
name: Five consensus protocols in five European regions, as writes conflict
description: >-
  Each region has one node and one client, and the leader is in Belgium. A share of the writes goes to one hot key. A
  leader adds a round trip for every remote client. EPaxos avoids that until concurrent writes conflict. The latencies
  are half of the round trips that the fantoch project measured between Google Cloud regions.
protocol: raft
nodes: { belgium: 1, london: 1, frankfurt: 1, netherlands: 1, zurich: 1 }
duration: 2s
disk: { sync: 0s }
network:
  fifo: true
  latency: 0s
  zones:
    belgium-london: 5ms
    belgium-frankfurt: 4ms
    belgium-netherlands: 3.5ms
    belgium-zurich: 7ms
    london-frankfurt: 6.5ms
    london-netherlands: 4.5ms
    london-zurich: 9.5ms
    frankfurt-netherlands: 3.5ms
    frankfurt-zurich: 3.5ms
    netherlands-zurich: 7ms
workload:
  clients: 5
  at: { belgium: 1, london: 1, frankfurt: 1, netherlands: 1, zurich: 1 }
  rate: 150/s
  keys: { count: 10000 }
  operations: { write: 100 }
  from: 400ms
  warmup: 200ms
  until: 1600ms
experiment:
  repeat: 3
  cells:
    raft: { protocol: raft, options: { preferredLeader: belgium } }
    multi-paxos: { protocol: multi-paxos, options: { preferredLeader: belgium } }
    viewstamped: { protocol: viewstamped, options: { preferredLeader: belgium } }
    epaxos: { protocol: epaxos, workload.target: nearest }
    hotstuff: { protocol: hotstuff, options: { preferredLeader: belgium } }
  vary:
    workload.keys.distribution: { 0%: uniform, 25%: hotspot(0.01% 25%), 100%: hotspot(0.01% 100%) }
  measure: [latency.mean]
  slices: [belgium, london, frankfurt, netherlands, zurich]
  plot: { bars: latency.mean }
