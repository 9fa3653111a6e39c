version: 1
name: A write through a slow clock commits between the two halves of a read
protocol: sharded-transactions
options: { clocks: uncertainty-interval, shard: { instances: 2, replicas: 1 } }
roles: { coordinator: 2, storage: 3 }
duration: 2s
network: { latency: 1ms, links: [{ from: coordinator-1, to: storage-2, latency: 100ms }] }
workload:
  clients: 2
  retry: false
  script:
    - { at: 1s, client: c1, to: coordinator-1, txn: [r k1, r k2] }
    - { at: 1020ms, client: c2, to: coordinator-2, txn: [append k1, append k2] }
faults:
  - { at: 500ms, skew: { nodes: coordinator-2, by: -200ms } }
expect: { serializable: true }
