version: 2
name: "etcd, 2015: a member is added and never starts, so the cluster loses its quorum"
description: >-
  An operator adds a second voter to a one-node cluster, and the new process does not stay up. The quorum is then two
  of two, so nothing commits, not even the removal of the new member. The strict reconfiguration check exempts a single
  node. The fix is to add the node as a learner, which counts in no majority.
protocol: raft
options: { heartbeat: 100ms, electionTimeout: 1s..2s, checkQuorum: true }
nodes: 1
duration: 15s
workload: { clients: 2, rate: 10/s, from: 2500ms, until: 14s }
faults:
  - { at: 4s, join: n2 }
  - { at: 4001ms, crash: n2 }
  - { at: 5s, addVoter: n2 }
  - { at: 9s, removeMember: n2 }
expect:
  invariants: true
  availability: "< 40%"
incident:
  date: 2015-09-12
  source: https://github.com/etcd-io/etcd/issues/3505
  reported: { note: "after member add, removing the unstarted member failed with: cluster is unavailable" }
  differences: >-
    etcd uses a configuration once it is applied, so member add succeeds before the outage begins. Here the command gets
    no response. Learners did not exist in etcd 2.2.
  cure: { faults.2: { at: 5s, addLearner: n2 } }
  cured: { linearizable: true, availability: "> 99%" }
