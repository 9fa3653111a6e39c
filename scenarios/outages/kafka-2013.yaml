version: 2
name: "Kafka 0.8, 2013: the ISR shrinks to one broker, and half of the acknowledged writes are lost"
description: >-
  Jepsen partitions a leader from its followers, but not from ZooKeeper. It removes them from the ISR and acknowledges
  writes alone, although the producer asks for all replicas. Then it loses ZooKeeper too, and a follower is elected
  that has none of those writes. The old leader truncates its log when it returns.
protocol: kafka
roles: { controller: 1, broker: 3 }
options:
  partitions: 1
  minInsyncReplicas: 1 # Kafka 0.8 had no such setting
  uncleanLeaderElectionEnable: true # nor this one
  eligibleLeaderReplicas: false
  replicaLagTimeMax: 2s
  brokerSessionTimeout: 3s
  brokerHeartbeatInterval: 1s
  requestTimeout: 1s
  metadataMaxAge: 1s
duration: 23s
workload:
  from: 0s
  clients: { producer: 1, consumer: 0 }
  rate: 50/s
  arrivals: regular
  keys: { count: 1 }
  until: 20s
  final: { after: 2s }
faults:
  - { at: 4600ms, for: 13400ms, block: { from: broker-1, to: [broker-2, broker-3] } }
  - { at: 4600ms, for: 13400ms, block: { from: [broker-2, broker-3], to: broker-1 } }
  - { at: 12s, for: 6s, isolate: broker-1 }
incident:
  date: 2013-09-24
  source: https://aphyr.com/posts/293-jepsen-kafka
  reported: { operations.invoked: 1000, operations.ok: 987, writes.lost: 520 }
  fitted:
    operations.invoked: the write rate and the length of the run
    writes.lost: the length of the partition
  differences: >-
    A Raft controller takes the place of ZooKeeper, and the brokers follow Kafka 4's protocol with its later safeguards
    turned off. The timeouts are ours. Our producer is idempotent and retries until it succeeds, so it has fewer
    failures than Jepsen's. The fix uses two settings that Kafka added later.
  cure: { options.minInsyncReplicas: 2, options.uncleanLeaderElectionEnable: false }
  cured: { invariants: true, writes.lost: "== 0" }
expect:
  invariants: false
  writes.lost: "> 400"
