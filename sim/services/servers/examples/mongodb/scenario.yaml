version: 2
name: Every acknowledged write survives a MongoDB failover
services:
  mongo:
    count: 3
    command: >-
      exec mongod --replSet test --dbpath /data --bind_ip_all --nounixsocket --wiredTigerCacheSizeGB 0.25
      --oplogSize 50 --setParameter diagnosticDataCollectionEnabled=false
test: ./test.js
duration: 12s
workload: { clients: 1, rate: 5/s, until: 7s }
faults:
  - { at: 1s, for: 5s, isolate: leader }
