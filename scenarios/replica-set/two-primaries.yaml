version: 2
name: Causal sessions while two members act as the primary
description: >-
  The partition from MongoDB's manual: the primary and one secondary lose contact with the other three, which elect a
  second primary. The old one's clock is stopped, so it does not step down. Clients reach both sides. With majority reads
  and writes, causal sessions keep all four guarantees. Change the concerns to see which ones they lose.
protocol: replica-set
options:
  w: majority
  readConcern: majority
  readPreference: nearest
  causalConsistency: true
  heartbeatInterval: 100ms
  electionTimeout: 300ms
  retryAfter: 100ms
nodes: 5
duration: 3s
workload: { clients: 4, think: 5ms..40ms, keys: { count: 3 }, from: 100ms, until: 2500ms, timeout: 500ms }
faults:
  - { at: 500ms, for: 1200ms, partition: [[leader, follower], rest] }
  - { at: 500ms, for: 1200ms, skew: { nodes: leader, stopped: true, reset: false } }
expect:
  readYourWrites: true
  monotonicReads: true
  monotonicWrites: true
  writesFollowReads: true
