version: 2
name: Writes exceed the bandwidth of the links
description: >-
  Each link carries 2 Mbit/s and queues up to 128 KiB. Values are 4 KiB. For 3 seconds the request rate rises from 20 to
  150 per second. The leader's entries queue for more than a second, its heartbeats wait behind them, and followers time
  out. Messages that overflow the queue are dropped and resent. When the load falls, the queues drain and the followers
  catch up.
protocol: raft
options: { preVote: true }
nodes: 3
seed: 1
duration: 12s
network: { latency: 1ms..2ms, bandwidth: 2Mbps, queue: 128KiB }
workload:
  clients: 8
  rate: [{ for: 3s, rate: 20/s }, { for: 3s, rate: 150/s }, { rate: 20/s }]
  keys: { count: 20, distribution: uniform }
  operations: { write: 90, read: 10 }
  values: { size: 4KiB }
  network: { latency: 1ms..2ms }
  from: 1s
  until: 10s
expect:
  linearizable: true
  converged: { within: 2s }
  messages.dropped.queue: ">= 1"
  link.wait.max: "> 1s"
