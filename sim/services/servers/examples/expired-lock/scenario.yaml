version: 2
name: A Redis lock keeps invoice numbers unique
services:
  api: { run: ./api.js, count: 2, env: { REDIS_URL: "redis://cache" } }
  cache: { redis: {} }
test: ./test.js
duration: 15s
workload: { clients: 3, rate: 5/s }
