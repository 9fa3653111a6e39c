# Without indirect probes:  splitbrain run gossip/one-bad-link --set options.helpers=0   # exits 1
version: 2
name: Indirect probes mask one bad link
description: >-
  Ten nodes run SWIM, and the link between n1 and n2 drops every packet. When a direct probe times out, three other
  members probe the target and relay its ack. No node is ever suspected.
protocol: gossip-swim
nodes: 10
seed: 1
duration: 20s
network: { latency: 1ms..5ms }
workload: { clients: 0 }
faults:
  - { name: the link between n1 and n2 fails, at: 1s, flaky: { link: [n1, n2], loss: 100% } }
expect:
  invariants: true
  suspicion.count: "== 0"
