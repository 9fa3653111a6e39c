version: 1
name: Other clients write and read a value
services:
  redis: { redis: {} }
  db: { postgres: {} }
test: ./clients.js
duration: 20s
workload: { clients: 0 }
