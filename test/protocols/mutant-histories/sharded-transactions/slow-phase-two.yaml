version: 1
name: Reads through a slow clock meet prepared writes whose second phase is delayed
protocol: sharded-transactions
options: { clocks: uncertainty-interval, maxOffset: 200ms, lockTimeout: 2s, shard: { instances: 2, replicas: 1 } }
roles: { coordinator: 2, storage: 3 }
duration: 4s
network: { latency: 1ms, links: [{ from: coordinator-1, to: storage-2, latency: 100ms }] }
workload:
  clients: 2
  retry: false
  script:
    # The write is acknowledged while k2 still has its intent.
    - { at: 1s, client: c1, to: coordinator-1, txn: [append k1, append k2] }
    - { at: 1130ms, client: c2, to: coordinator-2, txn: [r k2] }
    # k1 has a committed value in the read's interval, and above that an intent beyond it.
    - { at: 2s, client: c1, to: coordinator-1, txn: [append k1] }
    - { at: 2020ms, client: c2, to: coordinator-2, txn: [r k1] }
    - { at: 2050ms, client: c1, to: coordinator-1, txn: [append k1, append k2] }
faults:
  - { at: 500ms, skew: { nodes: coordinator-2, by: -190ms } }
  - { at: 2010ms, for: 50ms, clog: { link: [coordinator-2, storage-1] } }
expect: { serializable: true, txn.staleReads.count: "== 0" }
