version: 1
name: Redlock returns only locks that are still valid
services:
  redis: { redis: {}, count: 3 }
test: ./redlock.js
duration: 10s
workload: { clients: 2, rate: 3/s }
