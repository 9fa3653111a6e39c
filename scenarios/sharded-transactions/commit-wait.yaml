version: 2
name: Spanner's commit wait makes writes take twice the clock uncertainty
description: >-
  Each commit takes the latest time of its TrueTime interval as its timestamp, and is acknowledged only when the
  earliest time has passed it. That takes 2ε, during which the shard replicates the write. With good clocks replication
  hides the wait. With the 100 ms that NTP might give, the wait is nearly all of the latency. The commit keeps its locks
  meanwhile, so each of the two keys then takes at most five writes a second.
protocol: sharded-transactions
options: { clocks: commit-wait, epsilon: 4ms, holdLocks: true, shard: { instances: 2 } }
roles: { coordinator: 2, storage: 3 }
duration: 4s
network: { latency: 1ms }
workload: { clients: 2, rate: 20/s, keys: { count: 2 }, operations: { txn: 100 }, txn: { length: 1, reads: 0% }, from: 1s, until: 3500ms }
question:
  asks: What does Spanner's commit wait cost if my clocks are worse than Google's?
  answer: "{operations.ok} of {operations.invoked} writes committed, in a median of {txn.singleShard.p50}."
  change: { options.epsilon: 100ms }
expect:
  strictSerializable: true
