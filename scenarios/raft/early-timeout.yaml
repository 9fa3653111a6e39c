version: 2
name: A candidate waits for a delayed vote
description: >-
  The election timer of n1 fires early. One of its two vote requests is dropped and the other is delayed by 50 ms, so
  it becomes leader only when the delayed request has been answered.
protocol: raft
nodes: 3
duration: 2s
network: { latency: 10ms }
workload: { rate: 20/s, from: 200ms }
faults:
  - { at: 10ms, fireTimer: { nodes: n1, timer: election } }
  - { at: 15ms, dropMessage: { from: n1, to: n2, message: RequestVote } }
  - { at: 15ms, delayMessage: { from: n1, to: n3, message: RequestVote, by: 50ms } }
expect:
  linearizable: true
