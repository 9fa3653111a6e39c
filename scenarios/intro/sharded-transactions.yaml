version: 2
name: A committed transfer across shards outlasts the crash of a shard's leader
description: >-
  The accounts are on two shards, and each shard is a Raft group. Each transaction locks both, and uses two-phase
  commit. Here one node leads both shards. After it crashes, each shard elects another leader, and the balances still
  add up to 200.
protocol: sharded-transactions
options: { accounts: 2, shard: { instances: 2 } }
roles: { coordinator: 1, storage: 3 }
duration: 4500ms
network: { latency: 15ms..20ms }
workload:
  clients: 1
  timeout: 2s
  retry: { attempts: 1 }
  network: { latency: 5ms }
  script:
    - { at: 1s, client: c1, to: coordinator-1, read: k1 }
    - { at: 1500ms, client: c1, to: coordinator-1, transfer: k1, value: { from: k1, to: k2, amount: 30 } }
    - { at: 3500ms, client: c1, to: coordinator-1, read: k1, returns: { k1: 70, k2: 130 } }
faults:
  - { at: 2s, crash: leader(shard-1) }
expect:
  invariants: true
  constantTotal: true
