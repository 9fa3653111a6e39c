version: 2
name: A sloppy quorum stays available but serves stale reads
description: >-
  In a sloppy quorum, as in Dynamo and Riak, fallback nodes stand in for unreachable replicas. During a partition both
  sides accept writes to every key, and neither sees the other's, although R + W > N. Hinted handoff reconciles them
  afterwards. With `--set options.quorum=strict` no read is stale, but a side with only one replica of a key cannot
  serve it.
protocol: quorum-store
options: { quorum: sloppy, patience: 30ms }
nodes: 6
duration: 10s
network: { latency: 1ms..5ms }
workload: { clients: 6, rate: 150/s, keys: { count: 10 }, target: sticky, retry: false, from: 1s, until: 7s }
faults:
  - { at: 3s, for: 2s, partition: [[n1, n2, n3], rest] }
expect:
  invariants: true
  linearizable: false
  availability: ">= 99.9%"
  staleness.share: "> 2%"
  converged: { within: 2s }
