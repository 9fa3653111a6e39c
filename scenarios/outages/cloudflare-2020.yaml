version: 2
name: "Cloudflare, 2020: a partial partition causes repeated etcd elections"
description: >-
  A switch partly fails. All Raft nodes are up, but some cannot reach each other. Nodes that cannot hear the leader
  start elections, and their ever higher terms force one working leader after another to step down. Pre-vote stops these
  elections, and check-quorum replaces a leader that cannot reach a majority.
protocol: raft
options: { preVote: false, checkQuorum: false }
nodes: 5
duration: 25s
network: { latency: 1ms..5ms }
workload: { from: 0s, clients: 5, rate: 50/s, keys: { count: 10 }, target: any, until: 23s }
faults:
  - { name: failed links from n4, at: 5s, for: 15s, block: { from: [n4], to: [n1, n3, n5] } }
  - { name: failed links to n4, at: 5s, for: 15s, block: { from: [n1, n3, n5], to: [n4] } }
  - { name: failed links from n5, at: 5s, for: 15s, block: { from: [n5], to: [n1, n2] } }
  - { name: failed links to n5, at: 5s, for: 15s, block: { from: [n1, n2], to: [n5] } }
expect:
  invariants: true
  linearizable: true
  elections.started: "> 60"
  availability: "< 99.5%"
incident:
  date: 2020-11-02
  source: https://blog.cloudflare.com/a-byzantine-failure-in-the-real-world/
  reported: { note: "the switch was degraded for six minutes, during which repeated elections blocked writes to etcd" }
  differences: >-
    Cloudflare had three nodes and one failed link. In our Raft those elections stop once the middle node wins, so this
    scenario uses five: n1, n2 and n3 are fully connected, n4 reaches only n2, and n5 reaches only n3. The database
    failover that followed is not simulated.
  cure: { options.preVote: true, options.checkQuorum: true }
  cured: { linearizable: true, elections.started: "<= 20", availability: ">= 99.5%" }
