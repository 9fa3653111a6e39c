# With Lifeguard:  splitbrain run gossip/slow-node-accuses-all --set options.lifeguard=all   # exits 1: few false positives remain
version: 2
name: One slow node causes healthy nodes to be declared dead
description: >-
  In a SWIM cluster of 24 nodes, messages to and from n1 are delayed by up to 1.5 seconds. Its probes time out, so it
  suspects healthy members, and their refutations also reach it too late. It repeatedly declares them dead, and the
  other nodes accept that. With Lifeguard, a node that misses acks and nacks lengthens its own timeouts instead.
protocol: gossip-swim
nodes: 24
seed: 1
duration: 30s
network: { latency: 1ms..5ms }
workload: { from: 0s, clients: 0 }
faults:
  - { name: n1 is slow, at: 2s, slow: { nodes: n1, by: 100ms..1500ms } }
expect:
  invariants: true
  detection.falseAlarms: "> 50"
