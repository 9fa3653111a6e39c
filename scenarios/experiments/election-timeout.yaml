version: 2
name: How much randomness a Raft election timeout needs
description: >-
  Figure 16 (top) of Ongaro and Ousterhout, “In search of an understandable consensus algorithm” (USENIX ATC 2014). The
  leader crashes between two heartbeats, and two of the four remaining nodes have logs too short to win. With 1 ms of
  randomness, split votes repeat. With 50 ms, elections finish in about half a second. Our latency represents network
  and disk together and was fitted to the published curves. Our times end when the election is won, one message earlier
  than the paper's.
protocol: raft
options: { heartbeat: 75ms }       # half of the shortest timeout
nodes: 5
seed: 1
duration: 120s
network: { latency: normal(3ms 1ms) }
disk: { sync: 0s }                 # a candidate writes its own vote while it requests the others
workload: { from: 0s, clients: 0 }
faults:
  - { name: two nodes start late, at: 0s, crash: [n4, n5] }
  - { name: their logs stay short, when: election.won, block: { from: [n4, n5], to: leader } }
  - { name: late start, when: election.won, after: 100ms, restart: [n4, n5] }
  - { name: leader crash between heartbeats, when: election.won, after: 1s..1075ms, crash: leader }
experiment:
  repeat: 1000
  vary:
    options.electionTimeout: [150ms..151ms, 150ms..155ms, 150ms..175ms, 150ms..200ms, 150ms..300ms]
  stop: { event: election.won, nth: 2 }
  measure: election.time
  plot: { cdf: election.time, by: options.electionTimeout, x: log }
  reference: raft-2014-figure-16
