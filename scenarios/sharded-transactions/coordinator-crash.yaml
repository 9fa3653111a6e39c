version: 2
name: A coordinator crash leaves locks that the shards resolve
description: >-
  The coordinator crashes twice during a transaction on two shards. The first time, both shards have prepared and no
  decision exists. The second time, the primary shard has committed and the other has not heard of it. A reader of k2
  is blocked until `lockTimeout` has passed and the shard asks the primary. The first transaction is rolled back, and
  the second is rolled forward.
protocol: sharded-transactions
options: { shard: { instances: 2 } }
roles: { coordinator: 2, storage: 3 }
seed: 1
duration: 6s
network: { latency: 2ms }
workload:
  clients: 2
  retry: false
  timeout: 1500ms
  script:
    - { at: 800ms, client: c1, to: coordinator-1, txn: [append k1, append k2] }
    - { at: 1s, client: c1, to: coordinator-1, txn: [append k1, append k2] }
    - { at: 1100ms, client: c2, to: coordinator-2, txn: [r k2] }
    - { at: 2500ms, client: c1, to: coordinator-1, txn: [append k1, append k2] }
    - { at: 2600ms, client: c2, to: coordinator-2, txn: [r k2] }
    - { at: 3500ms, client: c2, to: coordinator-2, txn: [r k1, r k2] }
faults:
  - { name: crash before the decision, when: transaction.preparing, nth: 2, after: 1ms, for: 1s, crash: coordinator-1 }
  - { name: crash after the decision, when: transaction.prepared, nth: 2, after: 1ms, for: 1s, crash: coordinator-1 }
expect:
  invariants: true
  strictSerializable: true
  locks.rolledBack.count: ">= 1"
  locks.rolledForward.count: "== 1"
  latency.p50: ">= 400ms"
