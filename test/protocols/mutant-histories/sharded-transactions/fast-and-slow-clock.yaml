version: 1
name: A write through a fast clock, then a read through a slow one, both within the bound
protocol: sharded-transactions
options: { clocks: commit-wait, epsilon: 100ms, shard: { instances: 1, replicas: 1 } }
roles: { coordinator: 2, storage: 3 }
duration: 2s
network: { latency: 1ms }
workload:
  clients: 2
  retry: false
  script:
    - { at: 1s, client: c1, to: coordinator-1, txn: [append k1] }
    - { at: 1020ms, client: c2, to: coordinator-2, txn: [r k1] }
    - { at: 1220ms, client: c2, to: coordinator-2, txn: [r k1] }
faults:
  - { at: 500ms, skew: { nodes: coordinator-1, by: 100ms } }
  - { at: 500ms, skew: { nodes: coordinator-2, by: -100ms } }
expect: { strictSerializable: true }
