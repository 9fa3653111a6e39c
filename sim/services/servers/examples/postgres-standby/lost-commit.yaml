version: 2
name: Every commit survives a failover
services:
  db: { postgres: { init: ./schema.sql, replicas: 2, failoverAfter: 1s } }
test: ./lost-commit.js
duration: 9s
workload: { clients: 1, rate: 5/s }
faults:
  - { at: 1s, for: 2s, isolate: leader }
