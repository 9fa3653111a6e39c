version: 2
name: Gossip over TCP is no fresher than over UDP
description: >-
  Gossip runs over ordered connections on a network with 10% packet loss. A lost message is retransmitted after 200 ms
  and blocks those behind it. Reads are no fresher than with datagrams (`--set network.fifo=false`), because the next
  gossip round repeats the data anyway. One node is partitioned for 4 s; its connections are reset after 2 s and
  re-established afterwards.
protocol: lww-register
nodes: 4
seed: 1
duration: 12s
network: { latency: lognormal(1ms 8ms), loss: 10%, fifo: true }
workload:
  clients: 4
  rate: 100/s
  keys: { count: 10, distribution: uniform }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 10s
faults:
  - { name: link failure, at: 3s, for: 4s, isolate: n4 }
expect:
  linearizable: false
  converged: { within: 2s }
  availability: ">= 99.9%"
  messages.dropped.reset: ">= 1"
