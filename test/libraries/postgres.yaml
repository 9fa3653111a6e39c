version: 1
name: A transaction in postgres.js is atomic
services:
  db: { postgres: {} }
test: ./postgres.js
duration: 6s
workload: { clients: 1, rate: 50/s, until: 3s }
