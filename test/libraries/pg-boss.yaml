version: 1
name: pg-boss completes every job of a stately queue
services:
  worker: { run: ./pg-boss.js, count: 2, env: { WORKER: pg-boss-10.1.1 } }
  db: { postgres: {} }
test: ./pg-boss.js
duration: 45s
workload: { clients: 1, rate: 1/s, from: 1s, until: 15s }
