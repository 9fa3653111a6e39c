version: 2
name: How short a Raft election timeout can be
description: >-
  Figure 16 (bottom) of Ongaro and Ousterhout, “In search of an understandable consensus algorithm” (USENIX ATC 2014).
  The setup is that of experiments/election-timeout, with progressively shorter timeouts. With the shortest, a new
  leader is elected within tens of milliseconds. Below that, heartbeats arrive too late and healthy leaders are deposed.
protocol: raft
nodes: 5
seed: 1
duration: 30s
network: { latency: uniform(2ms 5ms) }
disk: { sync: 0s }
workload: { from: 0s, clients: 0 }
faults:
  - { name: two nodes start late, at: 0s, crash: [n4, n5] }
  - { name: their logs stay short, when: election.won, block: { from: [n4, n5], to: leader } }
  - { name: late start, when: election.won, after: 100ms, restart: [n4, n5] }
  - { name: leader crash between heartbeats, when: election.won, after: 1s..1300ms, crash: leader }
experiment:
  repeat: 1000
  vary:
    options:                       # the heartbeat is half of the shortest timeout
      12ms..24ms: { electionTimeout: 12ms..24ms, heartbeat: 6ms }
      25ms..50ms: { electionTimeout: 25ms..50ms, heartbeat: 12500us }
      50ms..100ms: { electionTimeout: 50ms..100ms, heartbeat: 25ms }
      100ms..200ms: { electionTimeout: 100ms..200ms, heartbeat: 50ms }
      150ms..300ms: { electionTimeout: 150ms..300ms, heartbeat: 75ms }
  stop: { event: election.won, nth: 2 }
  measure: election.time
  plot: { cdf: election.time, by: options, x: log }
  reference: raft-2014-figure-16-scale
