version: 2
name: Corrupt messages without checksums break Raft's invariants
description: >-
  For 4 seconds, 2% of messages have one bit flipped in transit, and no checksum detects it. A follower may accept an
  entry that its leader never wrote, a term may jump by a billion, or a node may crash on an invalid value. Corrupt
  messages caused the eight-hour Amazon S3 outage of 2008. With `--set network.checksum=true` the same messages are
  dropped instead. The scenario expects an invariant violation.
protocol: raft
nodes: 5
seed: 1
duration: 10s
network: { latency: lognormal(1ms 5ms), checksum: false }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 5, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 9s
faults:
  - { name: faulty network card, at: 3s, for: 4s, corrupt: { nodes: all, rate: 2% } }
expect:
  invariants: false
