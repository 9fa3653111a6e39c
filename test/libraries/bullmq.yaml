version: 1
name: BullMQ completes every job that it accepted
services:
  worker: { run: ./bullmq.js, env: { WORKER: bullmq-6.1.2 } }
  redis: { redis: {} }
test: ./bullmq.js
duration: 70s
workload: { clients: 1, rate: 0.5/s, until: 35s }
faults:
  - random: { kinds: [kill, crash, partition], length: 10s }
