version: 2
name: A schema upgrade in the wrong order breaks consumers and the replay
description: >-
  The registry's BACKWARD rule assumes that consumers upgrade first. Here the producer gets schema 2 first, and the old
  consumer cannot read it. Schema 3 is compatible with schema 2 but not with schema 1, so the final replay from offset
  0 fails on the oldest records.
protocol: kafka
roles: { controller: 1, broker: 1 }
options: { partitions: 1, replicationFactor: 1, compatibility: BACKWARD, staticMembership: true }
duration: 14s
workload: { from: 0s, clients: { producer: 1, consumer: 1 }, rate: 10/s, keys: { count: 1 }, until: 12s, final: { after: 1s } }
faults:
  - { at: 5s, upgrade: producer-1, to: 2 }
  - { at: 7s, upgrade: consumer-1, to: 2 }
  - { at: 9s, upgrade: consumer-1, to: 3 }
  - { at: 10s, upgrade: producer-1, to: 3 }
expect:
  invariants: true
  records.undecodable(1/2).count: "> 0" # the old consumer
  records.undecodable(3/1).count: "> 0" # the replay
