version: 1
name: Sessions move between replicas with different lag
protocol: primary-backup-kv
options: { readFrom: any, applyLag: exponential(60ms), staleReads: wait-for-position }
roles: { controller: 3, database: 3 }
duration: 2s
workload: { clients: 4, think: 1ms..20ms, keys: { count: 2 }, operations: { read: 4, write: 1 }, target: any, from: 500ms, until: 1500ms }
expect: { readYourWrites: true, monotonicReads: true }
