version: 2
name: "GitHub, 2020: new ZooKeeper hosts join too quickly and form a second cluster"
description: >-
  Two new hosts are added to a three-node coordination service, and the second change starts before the first is
  committed. The leader and the new hosts are now a majority of five, while the two other nodes are still a majority of
  three. When the groups lose contact, each has a leader and appoints a primary for the service that depends on it. If
  the hosts are added one at a time, only one group can make decisions.
protocol: primary-backup
options: { mutant: config/overlapping-changes, replication: asynchronous, config: { membership: single, preVote: true } }
roles: { controller: 5, database: 3 }
duration: 8s
network: { latency: 1ms..3ms }
workload: { clients: 3, rate: 20/s, keys: { count: 1 }, operations: { add: 100 }, from: 1s, until: 6s }
faults:
  - { name: controller-1 leads, at: 500ms, config/transfer: controller-1 }
  - { name: controller-4 is not in service yet, at: 700ms, config/reconfigure: { remove: controller-4 } }
  - { name: controller-5 is not in service yet, at: 800ms, config/reconfigure: { remove: controller-5 } }
  - { name: they catch up, at: 1500ms, config/addLearner: [controller-4, controller-5] }
  - { name: they are promoted, at: 2s, for: 100ms, config/promote: [controller-4, controller-5] }
  - name: the groups lose contact
    when: config/configuration.appended
    between: [2s, 6s]
    for: 3s
    partition:
      - [controller-1, controller-4, controller-5, database-1, c1]
      - [controller-2, controller-3, database-2, database-3, c2, c3]
expect:
  invariants: false
  writes.lost: "> 10"
incident:
  date: 2020-10-09
  source: https://github.blog/2020-11-04-github-availability-report-october-2020/
  reported: { note: "two Kafka controllers served conflicting metadata, and about 10% of job writes failed for 2 hours and 32 minutes" }
  differences: >-
    Raft stands in for ZooKeeper, and a database primary for the Kafka controller. The report does not say how the second
    leader came to be elected; the overlapping changes and the partition are our assumptions. GitHub lost no jobs, because
    clients retried on a second queueing system. Its fix, like ours, was a change to the provisioning procedure.
  cure: { faults.4.config/promote: controller-4 }
  cured: { invariants: true, writes.lost: "<= 10" }
