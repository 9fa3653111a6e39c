version: 1
name: Every accepted job is done
folder: ..
services:
  worker: { run: ./requeue/worker.js, count: 2 }
  store: { redis: {} }
test: ./requeue/test.js
duration: 30s
workload: { clients: 3, rate: 7.5/s }
