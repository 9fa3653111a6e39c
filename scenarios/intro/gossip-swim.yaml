version: 2
name: SWIM suspects a silent node before it declares it dead
description: >-
  Nodes probe each other, directly and then through peers. n2 pauses, is suspected, and refutes that when it resumes. n1
  crashes, so its suspicion expires and it is declared dead. The news travels on the probes.
protocol: gossip-swim
nodes: 5
duration: 6s
network: { latency: 15ms..20ms }
faults:
  - { at: 1s, for: 500ms, pause: n2 }
  - { at: 3s, crash: n1 }
expect:
  invariants: true
  converged: { within: 3s }
