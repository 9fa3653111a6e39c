version: 2
name: How much Lifeguard reduces false positives in SWIM
description: >-
  Messages to and from 2 of 24 nodes are delayed by up to 1.5 seconds, so these nodes accuse healthy members and receive
  the refutations too late. detection.falseAlarms counts each time that any node declares a healthy member dead. The
  sweep compares plain SWIM with each Lifeguard extension and with all three. Dadgar, Phillips and Currey (“Lifeguard:
  Local health awareness for more accurate failure detection”, 2018) report over 50 times fewer false positives with all
  three. The cluster size and the delays here are our own, so only the trend is comparable.
protocol: gossip-swim
nodes: 24
seed: 1
duration: 40s
network: { latency: 1ms..5ms }
workload: { from: 0s, clients: 0 }
faults: [{ at: 2s, slow: { nodes: [n1, n2], by: 100ms..1500ms } }]
experiment:
  repeat: 10
  vary: { options.lifeguard: [off, probe, suspicion, buddy, all] }
  measure: [detection.falseAlarms, messages.sent]
expect: { invariants: true }
