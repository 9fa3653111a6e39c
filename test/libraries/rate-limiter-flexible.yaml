version: 1
name: rate-limiter-flexible grants at most its points
services:
  redis: { redis: {} }
  db: { postgres: {} }
test: ./rate-limiter-flexible.js
duration: 20s
workload: { clients: 3, rate: 10/s, until: 8s }
