version: 2
name: Every acknowledged write survives a Sentinel failover
services:
  cache:
    redis: { replicas: 2, sentinels: 3, settings: { down-after-milliseconds: 1000 } }
test: ./test.js
duration: 10s
workload: { clients: 1, rate: 5/s }
faults:
  - { at: 1s, for: 4s, isolate: leader }
