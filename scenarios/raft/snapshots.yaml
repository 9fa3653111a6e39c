version: 2
name: A lagging follower catches up from a snapshot
description: >-
  Each node takes a snapshot every 50 entries and compacts its log (§7). A follower is down while the leader discards
  the entries that it needs, so it receives a snapshot in chunks over a lossy network. The transfer resumes after each
  lost chunk. Finally all nodes restart, and recover from a snapshot and the log after it.
protocol: raft
options: { snapshotEvery: 50, snapshotChunk: 4, preVote: true }
nodes: 3
duration: 7s
network: { latency: uniform(1ms 5ms) }
workload: { from: 0s, clients: 3, rate: 60/s, keys: { count: 40 }, operations: { read: 1, write: 3 }, until: 6s }
faults:
  - { at: 1s, for: 2s, crash: follower }
  - { at: 3s, for: 1s, flaky: { nodes: all, loss: 15% } }
  - { at: 5s, for: 200ms, crash: all }
expect:
  linearizable: true
  converged: { within: 1s }
  log.entries.max: "< 80"
  follower.lag.max: "> 50"
