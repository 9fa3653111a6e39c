version: 2
name: Shards for a million requests a second
description: >-
  One shard is a Raft group of three nodes that need 100 µs for each message, which is an assumed cost. The sweep finds
  its capacity with batching, and extrapolates to a million requests a second on keys of uneven popularity.
protocol: raft
nodes: 3
duration: 700ms
options: { preferredLeader: n1, replication: batched }
network: { latency: uniform(0.2ms 0.3ms), fifo: true }
cpu: { perMessage: 100us }
workload: { keys: { count: 100000, distribution: zipf(0.5) }, from: 50ms, warmup: 50ms, until: 600ms }
expect: { latency.p99: "< 20ms", utilization.cpu: "< 80%" }
experiment:
  asks: How many shards serve a million requests a second?
  capacity: { between: [2000/s, 20000/s], target: 1000000/s }
