version: 1
name: BullMQ completes every job that it accepted
services:
  worker: { run: ./bullmq.js, env: { WORKER: bullmq-6.1.2 } }
  redis: { redis: {} }
test: ./bullmq.js
duration: 180s
workload: { clients: 1, rate: 0.5/s, until: 60s }
