version: 2
name: In a partition, a store fails requests or serves stale reads
description: Five sites, 10 ms apart, each with a node and a client. Half of the 200 operations a second are writes.
protocol: raft
nodes: { a: 1, b: 1, c: 1, d: 1, e: 1 }
network:
  latency: lognormal(10ms 15ms)
  zones: { a: &local lognormal(0.5ms 1ms), b: *local, c: *local, d: *local, e: *local }
duration: 14s
workload: { rate: 200/s, arrivals: regular, keys: 150, clients: 5, at: { a: 1, b: 1, c: 1, d: 1, e: 1 }, timeout: 500ms }
faults:
  - { at: 4s, for: 5s, partition: [[zone(d), zone(e)], rest], name: two sites are partitioned }
experiment:
  repeat: 8
  cells:
    Raft: { protocol: raft }
    Quorum store: { protocol: quorum-store, options: { N: 3, R: 2, W: 2 } }
    Gossip: { protocol: lww-register }
  measure: [availability@during, latency.p50, latency.p99, staleness.share]
