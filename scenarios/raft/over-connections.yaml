version: 2
name: Raft over TCP-like connections
description: >-
  The nodes use ordered connections. 1% of messages are lost and retransmitted after 200 ms, which delays the messages
  behind them. A 1-second partition breaks no connection, but the old leader learns of its successor only with the next
  retransmission. A 4-second partition resets the connections after 2 seconds: messages in flight are lost, and
  reconnecting costs a round trip. A restart resets them at once.
protocol: raft
options: { preVote: true }
nodes: 5
seed: 3
duration: 16s
network: { latency: lognormal(1ms 5ms), loss: 1%, fifo: true }
workload:
  clients: 3
  rate: 100/s
  keys: { count: 10, distribution: zipf(0.99) }
  operations: { read: 50, write: 50 }
  from: 1s
  until: 14s
faults:
  - { at: 3s, for: 1s, partition: [[leader], rest] }
  - { at: 6s, for: 4s, partition: [minority, rest] }
  - { name: deployment, at: 12s, restart: follower }
expect:
  linearizable: true
  converged: { within: 2s }
  messages.dropped.reset: ">= 1"
  messages.dropped.loss: "== 0"
