version: 2
name: Four HotStuff nodes survive a leader that equivocates
description: >-
  The leader n1 has a twin, and a partition gives each instance its own client, so they propose different blocks in the
  same view. Only the side with three identities can certify one. The other side waits, and fetches the winning branch
  when the partition ends. In `raft/twin`, one twin is enough to break Raft.
protocol: hotstuff
nodes: 4
seed: 1
duration: 3s
network: { latency: 5ms }
workload: { clients: 2, rate: 10/s, keys: { count: 1 }, until: 2s }
faults:
  - { at: 0s, twin: n1 }
  - { at: 0s, for: 800ms, partition: [[n1, n2, c1], [n1-twin, n3, n4, c2]] }
expect:
  invariants: true
  linearizable: true
  converged: { within: 1s }
  twins.equivocations: "> 0"
