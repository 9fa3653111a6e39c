version: 2
name: Two twins among four HotStuff nodes fork the chain
description: >-
  Four nodes tolerate one Byzantine node. With twins of both n1 and n2, each side of a partition has three identities,
  which is a quorum. The correct nodes n3 and n4 commit different blocks at the same height, and each client gets
  matching replies from its own side.
protocol: hotstuff
nodes: 4
seed: 1
duration: 1500ms
network: { latency: 5ms }
workload:
  clients: 2
  script:
    - { at: 100ms, client: c1, write: k1 }
    - { at: 300ms, client: c2, read: k1 }
faults:
  - { at: 0s, twin: [n1, n2] }
  - { at: 0s, partition: [[n1, n2, n3, c1], [n1-twin, n2-twin, n4, c2]] }
expect:
  invariants: false
  linearizable: false
  twins.equivocations: "> 0"
