version: 2
name: Session guarantees at consistency level ONE
description: >-
  With R = W = 1, requests are fast and stale reads are common. Session guarantees (read your writes, monotonic reads,
  monotonic writes, writes follow reads) limit what one client can observe: it carries a token with the versions it has
  seen, and the coordinator waits for a replica that is recent enough. Turn one off, for example with `--set
  options.readYourWrites=false`, and that guarantee is violated.
protocol: quorum-store
options: { R: 1, W: 1, readRepair: off, readYourWrites: true, monotonicReads: true, monotonicWrites: true, writesFollowReads: true }
nodes: 5
duration: 8s
network: { latency: mix(80% 1ms..3ms 20% 20ms..100ms), loss: 1% }
clocks: { offset: -20ms..20ms }
workload: { from: 0s, clients: 6, rate: 150/s, keys: { count: 4 }, until: 6s }
faults:
  - { at: 2s, for: 2s, partition: [[n1, n2], rest] }
expect:
  invariants: true
  linearizable: false
  readYourWrites: true
  monotonicReads: true
  monotonicWrites: true
  writesFollowReads: true
