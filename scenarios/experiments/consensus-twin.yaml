version: 2
name: One twin against five consensus protocols
description: >-
  The leader n1 runs twice, and each instance has its own client. In the split, each has a majority to itself, which
  quorums of four survive. In the overlap, each reaches a quorum of four, and n3 and n4 receive both proposals. A
  protocol survives that only if those nodes refuse the second one.
protocol: raft
nodes: 5
duration: 3s
network: { latency: 1ms, fifo: true }
workload:
  clients: 2
  timeout: 3s
  script:
    - { at: 100ms, client: c1, cas: k1 }
    - { at: 100ms, client: c2, cas: k1 }
    - { at: 700ms, client: c1, read: k1 }
    - { at: 700ms, client: c2, read: k1 }
faults:
  - { at: 0s, twin: n1 }
  - { at: 0s, for: 1400ms, bridge: [[n1, n2, c1], [n3, n4], [n1-twin, n5, c2]] }
expect: { invariants: off }
guarantees: off
experiment:
  repeat: 3
  cells:
    raft: { protocol: raft, options: { preferredLeader: n1 } }
    multi-paxos: { protocol: multi-paxos, options: { preferredLeader: n1 } }
    viewstamped: { protocol: viewstamped, options: { preferredLeader: n1 } }
    epaxos:
      protocol: epaxos
      workload.script:
        - { at: 100ms, client: c1, cas: k1, to: n1 }
        - { at: 100ms, client: c2, cas: k1, to: n1 }
        - { at: 700ms, client: c1, read: k1 }
        - { at: 700ms, client: c2, read: k1 }
    hotstuff: { protocol: hotstuff, options: { preferredLeader: n1 }, expect.invariants: true }
    multi-paxos quorums of 4:
      protocol: multi-paxos
      options: { preferredLeader: n1, phase1Quorum: 4, phase2Quorum: 4 }
    hotstuff votes twice: { protocol: hotstuff, options: { preferredLeader: n1, mutant: votes-twice-in-a-view } }
  vary:
    faults:
      split:
        - { at: 0s, twin: n1 }
        - { at: 0s, for: 1400ms, partition: [[n1, n2, n3, c1], [n1-twin, n4, n5, c2]] }
      overlap:
        - { at: 0s, twin: n1 }
        - { at: 0s, for: 1400ms, bridge: [[n1, n2, c1], [n3, n4], [n1-twin, n5, c2]] }
  measure: [linearizable, twins.equivocations]
