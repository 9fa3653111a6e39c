version: 1
name: Bee-Queue completes every job that it accepted
services:
  worker: { run: ./bee-queue.js, env: { WORKER: "1" } }
  redis: { redis: {} }
test: ./bee-queue.js
duration: 120s
workload: { clients: 1, rate: 1/s, until: 20s }
