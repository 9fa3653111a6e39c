version: 2
name: Raft election times in a wide-area network
description: >-
  The wide-area experiment from chapter 9 of Ongaro's dissertation: five nodes with 30 to 40 ms of one-way latency start
  without a leader and with fresh timers. The original is a simulation whose parameters are all published, so nothing
  here is fitted. Election times are compared with five, four and three nodes up.
protocol: raft
options: { electionTimeout: 300ms..600ms, heartbeat: 150ms }
nodes: 5
seed: 1
duration: 30s
network: { latency: uniform(30ms 40ms) }
disk: { sync: 0s }
workload: { from: 0s, clients: 0 }
experiment:
  repeat: 1000
  vary:
    faults:
      5 of 5 up: []
      4 of 5 up: [{ at: 0s, crash: n5 }]
      3 of 5 up: [{ at: 0s, crash: [n4, n5] }]
  stop: election.won
  measure: election.time
  plot: { cdf: election.time, by: faults, x: log }
  reference: ongaro-2014-wan
