version: 2
name: A BullMQ job credits an account once
services:
  worker: { run: ./worker.js, count: 2 }
  queue: { redis: {} }
test: ./test.js
duration: 60s # ioredis may notice a dead connection only through TCP keepalive, after 30 s.
workload: { clients: 1, rate: 2/s, until: 8s }
