version: 2
name: A client reads its own write on a standby
services:
  db: { postgres: { init: ./schema.sql, replicas: 1 } }
test: ./stale-read.js
duration: 3s
workload: { clients: 1, rate: 5/s }
faults:
  - { at: 500ms, for: 1s, slow: { link: [db-1, db-2], by: 50ms } }
